/** Validation of updates: checks that also see the old object. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { JsonObject } from '../../store/kube-object.ts';
import { valueAt } from '../../store/read-member.ts';
import type { JsonValue } from '../schema-node.ts';
import type { Place } from './place.ts';

/** `at` is the object itself. */
export type Change = (now: JsonObject, before: JsonObject, at: Place) => void;

/** Calls back where the value at a path of fields, such as `spec.selector`, has changed. */
function whereChanged(
  path: string,
  report: (value: JsonValue | undefined, at: Place, old: JsonValue | undefined) => void,
): Change {
  const steps = path.split('.');
  return (now, before, at) => {
    const [value, old] = [valueAt(now, steps), valueAt(before, steps)];
    if (!sameJson(value, old)) report(value, at.field(path), old);
  };
}

/** The fields keep their values; each error is at the field. */
export function immutable(...paths: readonly string[]): Change {
  return changes(...paths.map((path) => whereChanged(path, (value, at) => at.invalid(value, 'field is immutable'))));
}

/** Like `immutable`, where Kubernetes reports a forbidden update instead. */
export function mayNotChange(path: string, detail: string): Change {
  return whereChanged(path, (_value, at) => at.forbidden(detail));
}

/** A counter that only grows. */
export function neverDecreases(path: string, detail: string = 'cannot be decremented'): Change {
  return whereChanged(path, (value, at, old) => {
    if (typeof old === 'number' && (typeof value !== 'number' || value < old)) at.invalid(value ?? 0, detail);
  });
}

/** All of them, one after the other. */
export function changes(...list: readonly Change[]): Change {
  return (now, before, at) => {
    for (const change of list) change(now, before, at);
  };
}
