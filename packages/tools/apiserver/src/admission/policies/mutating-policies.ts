/**
 * MutatingAdmissionPolicies: policies mutate an object before it's validated. Each sees the result of the previous
 * ones. The fields that they set have no manager.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/mutating-admission-policy/
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { CelError } from '../../cel/cel-error.ts';
import type { CelValue } from '../../cel/cel-value.ts';
import { PolicyExpressions } from '../../cel/policy-expressions.ts';
import { ExpressionBudget, OutOfBudget, type RequestExpression } from '../../cel/request-expression.ts';
import { forbidden, StatusError } from '../../rest/reply/status-error.ts';
import { inServedVersion, inStorageVersion, type ServedResource } from '../../rest/resource/served-resource.ts';
import type { ObjectRequest } from '../../rest/write/write-context.ts';
import { builtinSchema } from '../../schema/bundle.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../store/read-member.ts';
import type { Cluster } from '../match/admission-request.ts';
import { checkConditions, conditionsOf } from '../match/match-conditions.ts';
import type { Reinvocation } from '../reinvocation.ts';
import { celValue, inVersion, requestValues } from '../match/request-values.ts';
import { isStrict, planPolicies, type PolicyInvocation } from './policy-invocation.ts';
import { applyConfiguration, applyPatchOperations } from './policy-patch.ts';
import { policyValues, withParameter } from './policy-values.ts';

interface Failure {
  readonly message: string;
  readonly reason: 'Invalid' | 'Forbidden';
}

/** @throws StatusError 403 when a policy fails and its `failurePolicy` is Fail. */
export function runMutatingPolicies(cluster: Cluster, request: ObjectRequest, reinvocation: Reinvocation): KubeObject {
  const { invocations, failures: unusable } = planPolicies(cluster, request, 'mutating');
  const failures: Failure[] = unusable.map(({ policy, binding, problem }) => ({
    message: denial(policy, binding, problem),
    reason: 'Forbidden',
  }));
  let { object } = request;
  for (const invocation of invocations) {
    const { policy, binding, parameter } = invocation;
    const { namespace = '', name = '' } = parameter?.metadata ?? {};
    const id = ['policy', policy.metadata.name, binding.metadata.name, namespace, name].join('/');
    if (!reinvocation.mayInvoke(id)) continue;
    const outcome = change(cluster, { ...request, object }, invocation);
    if (outcome === undefined) continue;
    const problems = isStrict(policy) ? outcome.problems : [];
    failures.push(
      ...problems.map((problem) => ({ message: denial(policy, binding, problem), reason: 'Invalid' as const })),
    );
    const changed = !sameJson(outcome.object, object);
    reinvocation.invoked(id, { changed, policy: objectAt(policy, 'spec')['reinvocationPolicy'] });
    if (changed) object = outcome.object;
  }
  if (failures.length > 0) throw denialError(request, failures);
  return object;
}

function denial(policy: KubeObject, binding: KubeObject | undefined, problem: string): string {
  const name = policy.metadata.name ?? '';
  const by = binding === undefined ? `policy "${name}"` : `policy '${name}' with binding '${binding.metadata.name}'`;
  return `${by} denied request: ${problem}`;
}

function denialError({ served, name }: ObjectRequest, failures: readonly Failure[]): StatusError {
  const causes = failures.map(({ message }) => ({ message }));
  const { details } = forbidden(served.info, name, '', causes);
  const [first] = failures;
  return new StatusError(403, first?.reason, first?.message ?? '', details);
}

interface Outcome {
  readonly object: KubeObject;
  readonly problems: readonly string[];
}

/** `undefined` when the policy's match conditions don't match. */
function change(
  cluster: Cluster,
  request: ObjectRequest,
  { policy, matched, parameter }: PolicyInvocation,
): Outcome | undefined {
  const spec = objectAt(policy, 'spec');
  const values = withParameter(requestValues(cluster, request, matched), parameter);
  const conditions = checkConditions(conditionsOf(spec), values);
  if (conditions.problem !== undefined) return { object: request.object, problems: [conditions.problem] };
  if (!conditions.matches) return undefined;
  const { variables, mutations } = compile(spec);
  const shown = shownAs(request, matched);
  const problems: string[] = [];
  let object = inVersion(request, request.object, matched) as KubeObject;
  for (const mutation of mutations) {
    const budget = new ExpressionBudget(policyBudget);
    const now = new Map(values).set('object', celValue(object));
    try {
      object = mutate(mutation, object, shown, policyValues(cluster, request, now, variables, budget), budget);
    } catch (error) {
      if (!(error instanceof CelError || error instanceof OutOfBudget)) throw error;
      problems.push(error.message);
    }
  }
  const { served } = request;
  const isSame = shown !== matched || matched === served;
  return { object: isSame ? object : inServedVersion(served, inStorageVersion(matched, object)), problems };
}

/** Through `/scale`, policies change a Scale. */
function shownAs({ subresource }: ObjectRequest, matched: ServedResource): Pick<ServedResource, 'rules' | 'schema'> {
  if (subresource !== 'scale') return matched;
  return { rules: undefined, schema: builtinSchema('autoscaling', 'v1', 'Scale') };
}

/** The cost budget of one mutation. */
const policyBudget = 10_000_000;

/** @throws CelError, OutOfBudget */
function mutate(
  { expression, patchType }: Mutation,
  object: KubeObject,
  kind: Pick<ServedResource, 'rules' | 'schema'>,
  values: ReadonlyMap<string, CelValue>,
  budget: ExpressionBudget,
): KubeObject {
  const outcome = budget.evaluate(expression, values);
  if ('problem' in outcome) throw new CelError(outcome.problem);
  const changed =
    patchType === 'JSONPatch'
      ? applyPatchOperations(object, outcome.value)
      : applyConfiguration(object, outcome.value, kind);
  // a policy cannot change apiVersion or kind
  return conformed({ ...changed, apiVersion: object.apiVersion, kind: object.kind }, kind);
}

/** Prunes unknown fields and applies defaults after a patch. */
function conformed(object: JsonObject, { rules }: Pick<ServedResource, 'rules'>): KubeObject {
  const decoded = rules?.decode(object);
  if (decoded?.ok === false) throw new CelError(decoded.message);
  return (decoded === undefined ? object : rules?.applyDefaults(decoded.value)) as KubeObject;
}

// --- compiled policies --------------------------------------------------------------------------------------------

interface Mutation {
  readonly patchType: string;
  readonly expression: RequestExpression;
}

interface CompiledPolicy extends Pick<PolicyExpressions, 'variables'> {
  readonly mutations: readonly Mutation[];
}

/** By the spec of a stored policy, which never changes. */
const compiledPolicies = new WeakMap<JsonObject, CompiledPolicy>();

function compile(spec: JsonObject): CompiledPolicy {
  let policy = compiledPolicies.get(spec);
  if (policy === undefined) {
    const expressions = new PolicyExpressions(spec);
    const mutations = objectsAt(spec, 'mutations').map((mutation) => {
      const patchType = textAt(mutation, 'patchType');
      const member = patchType === 'JSONPatch' ? 'jsonPatch' : 'applyConfiguration';
      const source = textAt(objectAt(mutation, member), 'expression').trim();
      return { patchType, expression: expressions.compile(source, member) };
    });
    policy = { variables: expressions.variables, mutations };
    compiledPolicies.set(spec, policy);
  }
  return policy;
}
