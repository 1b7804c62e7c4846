/** Decides the requests of `.mutate()` and `.validate(kind, …)`. The API server sends objects in the version of the rule's kind. */
import {
  conversionAdvice,
  emptyLists,
  modelRenamesKeys,
  renamedKeysIn,
  unlimitedListCount,
} from '@k8sop/builders/internal';
import { unknownFields } from '@k8sop/builders/internal/schema';
import type { KubeObject } from '@k8sop/runtime';
import { conversionFailureOf } from '../conversion-annotations.ts';
import type { VersionedObject } from '../conversion/converter.ts';
import { hasLargeIntegers } from '../exact-json.ts';
import { copyOf } from '../json-object.ts';
import { type HandlerPorts, requestOf } from './admission-handlers.ts';
import { allowed, denied, patched, type ReviewRequest, type Verdict } from './admission-review.ts';
import type { AdmissionRule } from './admission-rule.ts';
import { assertExactPatch } from './exact-patch.ts';
import { verdictOf } from './findings.ts';
import { jsonPatch } from './json-patch.ts';
import { type Shape, shapeOfKind } from './shape.ts';
import { withoutRepeats } from './without-repeats.ts';

/** An object as the API server passes it on from a mutator: with defaults, and with `plugins` also as its admission plugins extend it. */
export type ServerResult = (object: KubeObject, options: { readonly plugins: boolean }) => KubeObject;

export interface RuleContext extends HandlerPorts {
  /** For tests: a mutator is called again with this result, and the request is denied if it changes that. */
  readonly serverResult: ServerResult | undefined;
}

/** The verdict of one rule. A mutator's has the changed object in place of a patch. */
export type RuleVerdict = Verdict & { readonly object?: VersionedObject };

export function ruleDecision(
  rule: AdmissionRule,
): (review: ReviewRequest, context: RuleContext) => Promise<RuleVerdict> {
  const failureOf = (object: KubeObject | undefined): string | undefined =>
    object !== undefined && 'conversions' in rule.kind ? conversionFailureOf(object) : undefined;
  let shape: Shape | undefined;

  return async (review, context) => {
    const { serverResult } = context;
    const { object, operation } = review;
    const stored = review.oldObject ?? undefined;
    // A stand-in has no spec. One that is already stored can still be finalized, and its correction counts as no change of the spec.
    const failure = operation === 'DELETE' ? undefined : failureOf(object);
    if (failure !== undefined) {
      return rule.type === 'validate' && failureOf(stored) === undefined ? denied(422, failure) : allowed;
    }
    const previous = failureOf(stored) === undefined ? stored : ({ ...stored, spec: object.spec } as KubeObject);
    const ofRule = { operation, subresource: review.subResource || undefined };
    const call = (next: KubeObject | undefined): unknown =>
      rule.handler(Object.assign(requestOf(next as KubeObject, previous, review, context), ofRule));
    if (rule.type === 'validate') return verdictOf([await call(operation === 'DELETE' ? undefined : object)], object);

    const mutated = async (original: KubeObject): Promise<VersionedObject> => {
      const draft = copyOf(original) as KubeObject;
      await call(draft);
      shape ??= shapeOfKind(rule.kind);
      return withoutRepeats(original, copyOf(draft), shape) as VersionedObject; // builders become JSON
    };
    const result = await mutated(object);
    if (hasLargeIntegers(JSON.stringify(result))) assertExactPatch(jsonPatch(object, result), review);
    if (serverResult === undefined) return { ...allowed, object: result };

    const comesBack = rule.reinvocationPolicy === 'IfNeeded' || rule.on.includes('UPDATE');
    const first = serverResult(result, { plugins: operation === 'CREATE' && comesBack });
    const [change] = jsonPatch(first, serverResult(await mutated(first), { plugins: false }));
    if (change === undefined) return { ...allowed, object: result };
    const problem = `.mutate(${rule.kind.kind}) is not idempotent: a second invocation would ${change.op} ${change.path}`;
    return denied(500, `${problem}; let the handler skip a change that the object already has`);
  };
}

/** One response for the rules of one call. Validators run concurrently, and each mutator gets the result of the one before. */
export async function decideAll<Rule extends AdmissionRule>(
  rules: readonly Rule[],
  review: ReviewRequest,
  decide: (rule: Rule, review: ReviewRequest) => Promise<RuleVerdict>,
): Promise<Verdict> {
  let { object } = review;
  const verdicts = await Promise.all(
    rules.filter(({ type }) => type === 'validate').map((rule) => decide(rule, review)),
  );
  for (const rule of rules.filter(({ type }) => type === 'mutate')) {
    const { object: next = object, ...verdict } = await decide(rule, { ...review, object });
    verdicts.push(verdict);
    object = next;
  }
  const problems = [...renamedKeyProblems(review.object, object), ...emptyListProblems(review.object, object)];
  verdicts.push(...problems.map((problem) => denied(500, problem)));
  const warnings = verdicts.flatMap((verdict) => verdict.warnings ?? []);
  const verdict = verdicts.find((one) => !one.allowed) ?? patched(jsonPatch(review.object, object));
  return warnings.length === 0 ? verdict : { ...verdict, warnings };
}

/** At most one. The API server drops the unknown fields of a mutator's patch, whatever `fieldValidation` the request has. */
function renamedKeyProblems(original: KubeObject, mutated: KubeObject): readonly string[] {
  if (mutated === original || !modelRenamesKeys(original)) return [];
  const present = renamedKeysIn(JSON.stringify(original));
  const isDropped = (key: string): boolean =>
    unknownFields(mutated as never).some(({ path }) => path.endsWith(`.${key}`));
  const added = renamedKeysIn(JSON.stringify(mutated)).find((key) => !present.includes(key) && isDropped(key));
  if (added === undefined) return [];
  return [`.mutate(${original.kind}) added a key that Kubernetes drops as a field: ${conversionAdvice(added)}`];
}

/** At most one. The lists are counted, because a mutator may move a rule whose list the request has left empty. */
function emptyListProblems(original: KubeObject, mutated: KubeObject): readonly string[] {
  if (mutated === original) return [];
  const paths = emptyLists(mutated).map(({ path }) => path);
  if (paths.length <= emptyLists(original).length) return [];
  if (unlimitedListCount(mutated) <= unlimitedListCount(original)) return []; // an absent list has only become an empty one
  const remedy = 'To allow nothing, remove the rule; to allow all, omit the field';
  return [`.mutate(${original.kind}) left ${paths.join(', ')} empty, and Kubernetes reads that as "all". ${remedy}`];
}
