/**
 * Validates updates of a Pod, whose spec is almost entirely immutable.
 *
 * Not here: the node a pod runs on, which `pods/binding` sets; a narrower node affinity of a gated pod is not checked.
 * @see https://kubernetes.io/docs/concepts/workloads/pods/#pod-update-and-replacement
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import type { Change } from '../../rules/change-checks.ts';
import type { Place } from '../../rules/place.ts';
import type { JsonValue } from '../../schema-node.ts';

const changeable = [
  '`spec.containers[*].image`',
  '`spec.initContainers[*].image`',
  '`spec.activeDeadlineSeconds`',
  '`spec.tolerations` (only additions to existing tolerations)',
  '`spec.terminationGracePeriodSeconds` (allow it to be set to 1 if it was previously negative)',
].join(',');

const maps = ['nodeSelector', 'overhead'];

/** Validates the change from one valid spec to another. */
export const podChange: Change = (now, before, at) => {
  const [spec, old] = [objectAt(now, 'spec'), objectAt(before, 'spec')];
  const place = at.field('spec');
  for (const list of ['containers', 'initContainers']) {
    const containers = objectsAt(spec, list);
    if (containers.length !== objectsAt(old, list).length) {
      place.field(list).forbidden('pod updates may not add or remove containers');
      return;
    }
    for (const [index, container] of containers.entries()) {
      if (textAt(container, 'image') === '') place.field(list).index(index).field('image').required();
    }
  }
  if (!deadlineMayBecome(spec['activeDeadlineSeconds'], old['activeDeadlineSeconds'], place)) return;
  keepTolerations(objectsAt(spec, 'tolerations'), objectsAt(old, 'tolerations'), place);
  removeGates(objectsAt(spec, 'schedulingGates'), objectsAt(old, 'schedulingGates'), place);
  const isGated = objectsAt(old, 'schedulingGates').length > 0;
  if (isGated) narrowNodeSelector(objectAt(spec, 'nodeSelector'), objectAt(old, 'nodeSelector'), place);
  const difference = describeDifference(fixedPart(spec, old, isGated), fixedPart(old, old, isGated));
  if (difference === '') return;
  place.forbidden(`pod updates may not change fields other than ${changeable}\n${difference}`);
};

/** The spec without the fields that may change or that are checked separately. */
function fixedPart(spec: JsonObject, old: JsonObject, isGated: boolean): JsonObject {
  const { activeDeadlineSeconds: _a, tolerations: _t, schedulingGates: _s, ...fixed } = spec;
  for (const list of ['containers', 'initContainers']) {
    fixed[list] = objectsAt(spec, list).map(({ image: _image, ...container }) => container);
  }
  const [grace, oldGrace] = [spec['terminationGracePeriodSeconds'], old['terminationGracePeriodSeconds']];
  if (typeof oldGrace === 'number' && oldGrace < 0 && grace === 1) fixed['terminationGracePeriodSeconds'] = oldGrace;
  if (isGated) {
    delete fixed['nodeSelector'];
    const { nodeAffinity: _n, ...affinity } = objectAt(spec, 'affinity');
    fixed['affinity'] = affinity;
  }
  return fixed;
}

/** A deadline can only be shortened. Returns whether the other fields should be checked. */
function deadlineMayBecome(seconds: JsonValue | undefined, old: JsonValue | undefined, at: Place): boolean {
  const place = at.field('activeDeadlineSeconds');
  if (typeof old !== 'number') return true;
  if (typeof seconds !== 'number') place.invalid(null, 'must not update from a positive integer to nil value');
  else if (seconds > old) {
    place.invalid(seconds, 'must be less than or equal to previous value');
    return false;
  }
  return true;
}

function keepTolerations(given: readonly JsonObject[], old: readonly JsonObject[], at: Place): void {
  const withoutTime = ({ tolerationSeconds: _seconds, ...toleration }: JsonObject): JsonObject => toleration;
  if (old.every((one) => given.some((other) => sameJson(withoutTime(one), withoutTime(other))))) return;
  at.field('tolerations').forbidden('existing toleration can not be modified except its tolerationSeconds');
}

function removeGates(given: readonly JsonObject[], old: readonly JsonObject[], at: Place): void {
  const known = new Set(old.map((gate) => textAt(gate, 'name')));
  for (const [index, gate] of given.entries()) {
    const name = textAt(gate, 'name');
    if (known.has(name)) continue;
    const place = at.field('schedulingGates').index(index).field('name');
    place.forbidden(`only deletion is allowed, but found new scheduling gate '${name}'`);
  }
}

function narrowNodeSelector(given: JsonObject, old: JsonObject, at: Place): void {
  if (Object.entries(old).every(([name, value]) => given[name] === value)) return;
  const detail = 'only additions to spec.nodeSelector are allowed (no mutations or deletions)';
  at.field('nodeSelector').invalid(given, detail);
}

/** One line for each field that is removed or added; '' when nothing differs. Empty lists and maps count as absent. */
function describeDifference(after: JsonObject, before: JsonObject): string {
  const names = [...new Set([...Object.keys(before), ...Object.keys(after)])].toSorted();
  return names
    .filter((name) => !sameJson(before[name], after[name]) && !(isUnset(before, name) && isUnset(after, name)))
    .flatMap((name) => [describeField('-', name, before[name]), describeField('+', name, after[name])])
    .filter((line) => line !== '')
    .join('\n');
}

/** An empty struct, such as `affinity: {}`, is a pointer in Go, and differs from an absent one. */
function isUnset(spec: JsonObject, name: string): boolean {
  const value = spec[name];
  if (Array.isArray(value)) return value.length === 0;
  return value === undefined || (maps.includes(name) && isJsonObject(value) && Object.keys(value).length === 0);
}

function describeField(sign: '-' | '+', name: string, value: JsonValue | undefined): string {
  return value === undefined ? '' : `${sign} ${name}: ${JSON.stringify(value)}`;
}
