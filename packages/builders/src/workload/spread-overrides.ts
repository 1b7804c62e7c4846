/**
 * An override of a topology spread constraint. `kubectl patch` finds a constraint by its `topologyKey`, but an apply also by
 * `whenUnsatisfiable`, and so does `.merge()`. An override without a `labelSelector` then adds a constraint that counts no pod.
 * If that constraint would be rejected, the override changes the existing constraint of its key instead.
 */
import type { Edit } from '../edit/edit.ts';
import { readAt } from '../edit/field-path.ts';
import { mergeNode } from '../edit/merge-node.ts';
import { mergePatch } from '../edit/merge-patch.ts';
import type { V1TopologySpreadConstraint } from '../gen/core/v1.ts';
import { isObject } from '../is-object.ts';

type Constraint = Partial<V1TopologySpreadConstraint>;

/** Changes the list of constraints at `path` of `draft` in place. `typed` is what the typed calls have set. */
export function foldSpreadOverrides<T extends object>(
  draft: T,
  path: readonly string[],
  typed: Partial<T>,
  edits: readonly Edit<T>[],
): void {
  const list = readAt(draft, path) as Constraint[] | undefined;
  if (!Array.isArray(list)) return;
  for (const added of list.filter((one) => isObject(one) && lacksSelector(one))) {
    const ofKey = (object: object | undefined): Constraint[] => constraintsOf(object, path, added.topologyKey);
    const isComplete = added.maxSkew !== undefined && added.whenUnsatisfiable !== undefined;
    if (isComplete && !ofKey(typed).some(lacksSelector)) continue;
    const [existing, ...others] = ofKey(draft).filter((one) => !lacksSelector(one));
    const merges = edits.filter(({ patch }) => ofKey(patch).some(lacksSelector));
    // A patch that names the key twice asks for two constraints.
    if (existing === undefined || merges.length === 0 || merges.some(({ patch }) => ofKey(patch).length > 1)) continue;
    let folded = existing;
    for (const { patch, fields } of merges) {
      const [override = {}] = ofKey(patch);
      if (others.some((other) => other.whenUnsatisfiable === override.whenUnsatisfiable)) continue;
      const laterCall = ofKey(fields).length === 0 ? ofKey(typed)[0] : undefined;
      folded = { ...mergePatch(folded, override, mergeNode('@core.TopologySpreadConstraint')), ...laterCall };
    }
    list[list.indexOf(existing)] = folded;
    list.splice(list.indexOf(added), 1);
  }
}

function constraintsOf(object: object | undefined, path: readonly string[], key: string | undefined): Constraint[] {
  const list = readAt(object ?? {}, path);
  return Array.isArray(list) ? list.filter((one: Constraint | null) => one?.topologyKey === key) : [];
}

function lacksSelector({ labelSelector }: Constraint): boolean {
  return labelSelector === undefined;
}
