/**
 * A pod gets the overhead, node selector and tolerations of its RuntimeClass.
 *
 * @see https://kubernetes.io/docs/concepts/containers/runtime-class/
 */
import { sameQuantity } from '@k8sop/builders/internal/quantity';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { ApiCore } from '../rest/api-core.ts';
import { forbidden } from '../rest/reply/status-error.ts';
import { nameOrGenerateName } from '../rest/write/object-metadata.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';

/** @throws StatusError 403 for an unknown class, and for an overhead or node selector that contradicts the class. */
export function withRuntimeClass(pod: KubeObject, { store }: ApiCore): KubeObject {
  const spec = objectAt(pod, 'spec');
  const name = textAt(spec, 'runtimeClassName');
  const deny = (detail: string): Error =>
    forbidden({ group: '', plural: 'pods' }, nameOrGenerateName(pod.metadata), detail);
  const runtimeClass = name === '' ? {} : store.collection('runtimeclasses.node.k8s.io').get(name)?.object;
  if (runtimeClass === undefined) throw deny(`pod rejected: RuntimeClass "${name}" not found`);
  const overhead = objectAt(runtimeClass, 'overhead', 'podFixed');
  const own = objectAt(spec, 'overhead');
  if (!isEmpty(own) && Object.keys({ ...own, ...overhead }).some((key) => !sameQuantity(own[key], overhead[key]))) {
    throw deny(
      isEmpty(overhead)
        ? 'pod rejected: Pod Overhead set without corresponding RuntimeClass defined Overhead'
        : "pod rejected: Pod's Overhead doesn't match RuntimeClass's defined Overhead",
    );
  }
  const next = { ...spec, ...(!isEmpty(overhead) && { overhead }) };
  const scheduling = objectAt(runtimeClass, 'scheduling');
  if (isEmpty(scheduling)) return { ...pod, spec: next };
  const [wanted, given] = [objectAt(scheduling, 'nodeSelector'), objectAt(spec, 'nodeSelector')];
  const key = Object.keys(wanted).find((each) => Object.hasOwn(given, each) && given[each] !== wanted[each]);
  if (key !== undefined) {
    const [theirs, ours] = [textAt(wanted, key), textAt(given, key)];
    throw deny(
      `conflict: runtimeClass.scheduling.nodeSelector[${key}] = ${theirs}; pod.spec.nodeSelector[${key}] = ${ours}`,
    );
  }
  const nodeSelector = { ...given, ...wanted };
  const tolerations = withoutCovered([...objectsAt(spec, 'tolerations'), ...objectsAt(scheduling, 'tolerations')]);
  return { ...pod, spec: { ...next, ...(!isEmpty(nodeSelector) && { nodeSelector }), tolerations } };
}

function isEmpty(object: JsonObject): boolean {
  return Object.keys(object).length === 0;
}

/** Drops each toleration that another one covers. Of equal ones, the first stays. */
function withoutCovered(all: readonly JsonObject[]): JsonObject[] {
  return all.filter((toleration, index) =>
    all.every((other, at) => (sameJson(other, toleration) ? at >= index : !covers(other, toleration))),
  );
}

function covers(wide: JsonObject, narrow: JsonObject): boolean {
  const exists = wide['operator'] === 'Exists';
  const seconds = (toleration: JsonObject): number => Number(toleration['tolerationSeconds'] ?? Infinity);
  return (
    (wide['key'] === narrow['key'] || (wide['key'] === undefined && exists)) &&
    (wide['effect'] === undefined || wide['effect'] === narrow['effect']) &&
    seconds(wide) >= seconds(narrow) &&
    (exists || (narrow['operator'] === 'Equal' && wide['value'] === narrow['value']))
  );
}
