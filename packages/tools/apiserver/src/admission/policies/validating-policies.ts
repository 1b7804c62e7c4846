/**
 * ValidatingAdmissionPolicies: policies admit or deny the write of a valid object, or its deletion.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/validating-admission-policy/
 */
import type { CelValue } from '../../cel/cel-value.ts';
import { PolicyExpressions } from '../../cel/policy-expressions.ts';
import { ExpressionBudget, OutOfBudget, type RequestExpression } from '../../cel/request-expression.ts';
import { forbidden, StatusError } from '../../rest/reply/status-error.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../store/read-member.ts';
import type { AdmissionRequest, Cluster } from '../match/admission-request.ts';
import { checkConditions, conditionsOf } from '../match/match-conditions.ts';
import { requestValues } from '../match/request-values.ts';
import { isStrict, planPolicies, type PolicyInvocation } from './policy-invocation.ts';
import { policyValues, withParameter } from './policy-values.ts';

interface Denial {
  readonly message: string;
  /** The Status reason. @default 'Invalid' */
  readonly reason?: string;
}

/** The cost budget of one policy for one request and parameter. */
const policyBudget = 10_000_000;
const maxMessageBytes = 5 * 1024;

/** @throws StatusError 422, or the code for the reason of the first denial. */
export function runValidatingPolicies(
  cluster: Cluster,
  request: AdmissionRequest,
  warnings: string[] | undefined,
): void {
  const { invocations, failures } = planPolicies(cluster, request, 'validating');
  const denials: Denial[] = failures.map(({ policy, binding, problem }) => denialBy(policy, binding, problem));
  for (const invocation of invocations) {
    const { policy, binding } = invocation;
    const { validationActions } = objectAt(binding, 'spec');
    const actions = Array.isArray(validationActions) ? validationActions : [];
    const { failures, annotationProblems } = evaluatePolicy(cluster, request, invocation);
    for (const { message, reason } of failures) {
      if (actions.includes('Deny')) denials.push({ ...denialBy(policy, binding, message), ...(reason && { reason }) });
      if (!actions.includes('Warn')) continue;
      const names = `'${policy.metadata.name}' with binding '${binding.metadata.name}'`;
      warnings?.push(`Validation failed for ValidatingAdmissionPolicy ${names}: ${message}`);
    }
    denials.push(...annotationProblems.map((problem) => denialBy(policy, binding, problem)));
  }
  const [first] = denials;
  if (first !== undefined) throw denialError(request, first);
}

function denialBy(policy: KubeObject, binding: KubeObject | undefined, problem: string): Denial {
  const by = binding === undefined ? '' : ` with binding '${binding.metadata.name}'`;
  return { message: `ValidatingAdmissionPolicy '${policy.metadata.name}'${by} denied request: ${problem}` };
}

const codes: Readonly<Record<string, number>> = { Forbidden: 403, RequestEntityTooLarge: 413 };

function denialError({ served, object, name }: AdmissionRequest, { message, reason = 'Invalid' }: Denial): StatusError {
  const shown = name || object?.metadata.generateName || 'Unknown';
  const error = forbidden(served.info, shown, message, [{ message }]);
  return new StatusError(codes[reason] ?? 422, reason, error.message, error.details);
}

interface Verdict {
  readonly failures: readonly Denial[];
  readonly annotationProblems: readonly string[];
}

const noFailures: Verdict = { failures: [], annotationProblems: [] };

function evaluatePolicy(
  cluster: Cluster,
  request: AdmissionRequest,
  { policy, matched, parameter }: PolicyInvocation,
): Verdict {
  const spec = objectAt(policy, 'spec');
  const failed = (message: string): Verdict =>
    isStrict(policy) ? { failures: [{ message }], annotationProblems: [] } : noFailures;
  const values = withParameter(requestValues(cluster, request, matched), parameter);
  const conditions = checkConditions(conditionsOf(spec), values);
  if (conditions.problem !== undefined) return failed(conditions.problem);
  if (!conditions.matches) return noFailures;
  const compiled = compile(spec);
  const budget = new ExpressionBudget(policyBudget);
  const all = policyValues(cluster, request, values, compiled.variables, budget);
  try {
    return {
      failures: compiled.validations.flatMap((validation) =>
        evaluateValidation(validation, all, budget, isStrict(policy)),
      ),
      annotationProblems: isStrict(policy) ? annotate(compiled.annotations, all) : [],
    };
  } catch (error) {
    if (!(error instanceof OutOfBudget)) throw error;
    return failed(error.message);
  }
}

function evaluateValidation(
  { condition, message, text }: Validation,
  values: ReadonlyMap<string, CelValue>,
  budget: ExpressionBudget,
  strict: boolean,
): Denial[] {
  const outcome = budget.evaluate(condition, values);
  if ('problem' in outcome) return strict ? [{ message: outcome.problem }] : [];
  if (outcome.value === true) return [];
  const made = message === undefined ? '' : messageFrom(budget.evaluate(message, values));
  const shown = made || textAt(text, 'message').trim() || `failed expression: ${condition.source.trim()}`;
  return [{ message: shown, reason: textAt(text, 'reason') || 'Invalid' }];
}

/** A message that fails, is too long or has several lines is replaced by the fallback. */
function messageFrom(outcome: ReturnType<ExpressionBudget['evaluate']>): string {
  const text = 'value' in outcome && typeof outcome.value === 'string' ? outcome.value.trim() : '';
  return text.includes('\n') || Buffer.byteLength(text) > maxMessageBytes ? '' : text;
}

/** There is no audit log to write to, but annotations that fail deny the request. */
function annotate(annotations: readonly RequestExpression[], values: ReadonlyMap<string, CelValue>): string[] {
  const budget = new ExpressionBudget(policyBudget);
  return annotations.flatMap((annotation) => {
    const outcome = budget.evaluate(annotation, values);
    return 'problem' in outcome ? [outcome.problem] : [];
  });
}

// --- compiled policies --------------------------------------------------------------------------------------------

interface Validation {
  readonly condition: RequestExpression;
  readonly message: RequestExpression | undefined;
  readonly text: JsonObject;
}

interface CompiledPolicy extends Pick<PolicyExpressions, 'variables'> {
  readonly validations: readonly Validation[];
  readonly annotations: readonly RequestExpression[];
}

/** By the spec of a stored policy, which never changes. */
const compiledPolicies = new WeakMap<JsonObject, CompiledPolicy>();

function compile(spec: JsonObject): CompiledPolicy {
  let policy = compiledPolicies.get(spec);
  if (policy === undefined) {
    const expressions = new PolicyExpressions(spec);
    const validations = objectsAt(spec, 'validations').map((text) => {
      const message = textAt(text, 'messageExpression');
      return {
        condition: expressions.compile(textAt(text, 'expression'), 'validation'),
        message: message.trim() === '' ? undefined : expressions.compile(message, 'message'),
        text,
      };
    });
    const annotations = objectsAt(spec, 'auditAnnotations').map((annotation) =>
      expressions.compile(textAt(annotation, 'valueExpression').trim(), 'auditAnnotation'),
    );
    policy = { variables: expressions.variables, validations, annotations };
    compiledPolicies.set(spec, policy);
  }
  return policy;
}
