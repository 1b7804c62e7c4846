/** Decides the requests of `.mutate()` and `.validate(kind, …)`. The API server sends objects in the version of the rule's kind. */
import { sameJson } from '@k8sop/builders/syntax';
import { type KubeObject, parseLabelSelector } from '@k8sop/runtime';
import type { AdmissionCache } from './admission-handlers.ts';
import { allowed, denied, patched, type ReviewRequest, userOf, type Verdict } from './admission-review.ts';
import type { AdmissionRule } from './admission-rule.ts';
import { conversionFailureOf } from '../conversion-annotations.ts';
import { copyOf, isJsonObject } from '../json-object.ts';
import { verdictOf } from './findings.ts';
import { contains, jsonPatch } from './json-patch.ts';

export interface RuleContext {
  readonly cache: AdmissionCache;
  readonly signalOf: () => AbortSignal;
  /** Calls a mutator again with its own result, and denies the request if it changes that. For tests. */
  readonly checksIdempotence: boolean;
}

export function ruleDecision(rule: AdmissionRule): (review: ReviewRequest, context: RuleContext) => Promise<Verdict> {
  const hasLabels = parseLabelSelector(rule.labels ?? '');
  const failureOf = (object: KubeObject | undefined): string | undefined =>
    object !== undefined && 'conversions' in rule.kind ? conversionFailureOf(object) : undefined;

  return async (review, { cache, signalOf, checksIdempotence }) => {
    const { object, operation } = review;
    const previous = review.oldObject ?? undefined;
    // During a rolling update, the configuration may be that of another release.
    const isSelected =
      rule.on.some((wanted) => wanted === operation) &&
      [object, previous].some((state) => state !== undefined && hasLabels(state.metadata.labels ?? {}));
    if (!isSelected) return allowed;
    // A stand-in has no spec. One that is already stored can still be finalized and deleted.
    const failure = failureOf(object);
    if (failure !== undefined) {
      return rule.type === 'validate' && failureOf(previous) === undefined ? denied(422, failure) : allowed;
    }
    const call = (next: KubeObject | undefined): unknown => {
      const request = {
        operation,
        object: next as KubeObject,
        previous,
        user: userOf(review),
        cache,
        get signal() {
          return signalOf();
        },
      };
      return rule.handler(request);
    };
    if (rule.type === 'validate') return verdictOf([await call(operation === 'DELETE' ? undefined : object)], object);

    const mutated = async (original: unknown): Promise<unknown> => {
      const draft = copyOf(original) as KubeObject;
      await call(draft);
      return copyOf(draft); // builders become JSON
    };
    const result = await mutated(object);
    const [repeated] = checksIdempotence ? jsonPatch(result, await mutated(result), isRepeated) : [];
    if (repeated === undefined) return patched(jsonPatch(object, result, isRepeated));
    const problem = `.mutate(${rule.kind.kind}) is not idempotent: a second invocation would ${repeated.op} ${repeated.path}`;
    return denied(500, `${problem}; let the handler skip a change that the object already has`);
  };
}

/** A second invocation finds its item in the list, with the defaults that the API server has added since. Strings may repeat. */
function isRepeated(item: unknown, kept: readonly unknown[]): boolean {
  if (!isJsonObject(item)) return false;
  return kept.some((other) => (typeof item['name'] === 'string' ? contains(other, item) : sameJson(other, item)));
}
