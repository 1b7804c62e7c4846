/**
 * The fields that the server sets on a new built-in object, once it has a uid: the labels that tie a Job to its pods, a
 * node's first taint, a pod's QoS class, the protection finalizers of volumes.
 *
 * Not here: defaults (`kind-defaults.ts`), and what depends on other objects, such as addresses of Services.
 */
import type { JsonObject } from '../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../store/read-member.ts';
import { compareAmounts } from '../rules/quantity-checks.ts';
import type { JsonValue } from '../schema-node.ts';
import { changeObject } from './fill.ts';
import { hasPodResources } from './pod/pod-totals.ts';
import { jobLabels } from './workload/job-labels.ts';

type Preparation = (object: JsonObject) => JsonObject;

/** By `group/Kind`, or `Kind` of the core group. */
const preparations: Readonly<Record<string, Preparation>> = {
  Node: prepareNode,
  Pod: preparePod,
  PersistentVolume: (object) =>
    withFinalizer(withStatus(object, { lastPhaseTransitionTime: createdAt(object) }), 'kubernetes.io/pv-protection'),
  PersistentVolumeClaim: (object) => withFinalizer(object, 'kubernetes.io/pvc-protection'),
  'storage.k8s.io/VolumeAttributesClass': (object) => withFinalizer(object, 'kubernetes.io/vac-protection'),
  'batch/Job': prepareJob,
};

/** `object` has its final name and uid. Shares what doesn't change. */
export function prepareNewBuiltin(object: JsonObject, group: string, kind: string): JsonObject {
  return preparations[group === '' ? kind : `${group}/${kind}`]?.(object) ?? object;
}

/** Fields that the creator owns, because they are set before managedFields are computed. Shares what doesn't change. */
export function seedNewBuiltin(object: JsonObject, group: string, kind: string): JsonObject {
  if (group !== 'apps' || kind !== 'DaemonSet') return object;
  return withAnnotation(object, 'deprecated.daemonset.template.generation', '1');
}

function withStatus(object: JsonObject, status: JsonObject): JsonObject {
  return { ...object, status: { ...objectAt(object, 'status'), ...status } };
}

function changeMetadata(object: JsonObject, change: Preparation): JsonObject {
  return changeObject(object, 'metadata', change);
}

function withAnnotation(object: JsonObject, name: string, value: string): JsonObject {
  return changeMetadata(object, (metadata) => ({
    ...metadata,
    annotations: { ...objectAt(metadata, 'annotations'), [name]: value },
  }));
}

function withLabels(object: JsonObject, labels: JsonObject): JsonObject {
  return { ...object, labels: { ...objectAt(object, 'labels'), ...labels } };
}

/** Removed by the controller that knows whether the object is in use. */
function withFinalizer(object: JsonObject, name: string): JsonObject {
  return changeMetadata(object, (metadata) => {
    const finalizers = Array.isArray(metadata['finalizers']) ? metadata['finalizers'] : [];
    return finalizers.includes(name) ? metadata : { ...metadata, finalizers: [...finalizers, name] };
  });
}

function createdAt(object: JsonObject): string {
  return textAt(objectAt(object, 'metadata'), 'creationTimestamp');
}

/** A pod with scheduling gates gets the reason SchedulingGated. */
function preparePod(pod: JsonObject): JsonObject {
  const spec = objectAt(pod, 'spec');
  const grace = spec['terminationGracePeriodSeconds'];
  const isNegative = typeof grace === 'number' && grace < 0;
  const timed = isNegative ? { ...pod, spec: { ...spec, terminationGracePeriodSeconds: 1 } } : pod;
  const gated = {
    type: 'PodScheduled',
    status: 'False',
    lastProbeTime: null,
    lastTransitionTime: createdAt(pod),
    reason: 'SchedulingGated',
    message: 'Scheduling is blocked due to non-empty scheduling gates',
  };
  return withStatus(timed, {
    phase: 'Pending',
    ...(objectsAt(spec, 'schedulingGates').length > 0 && { conditions: [gated] }),
    qosClass: qualityOfService(spec),
  });
}

/** A new node has the not-ready taint until its kubelet reports. */
function prepareNode(object: JsonObject): JsonObject {
  const spec = objectAt(object, 'spec');
  const taints = objectsAt(spec, 'taints');
  const key = 'node.kubernetes.io/not-ready';
  if (taints.some((taint) => taint['key'] === key)) return object;
  return { ...object, spec: { ...spec, taints: [...taints, { key, effect: 'NoSchedule' }] } };
}

/** A Job selects its pods by its own uid, unless `manualSelector` is set. */
function prepareJob(object: JsonObject): JsonObject {
  const spec = objectAt(object, 'spec');
  const metadata = objectAt(object, 'metadata');
  const [uid, name] = [textAt(metadata, 'uid'), textAt(metadata, 'name')];
  if (spec['manualSelector'] === true || uid === '') return object;
  const labels = jobLabels(uid, name);
  const template = objectAt(spec, 'template');
  const templateMetadata = objectAt(template, 'metadata');
  const selector = objectAt(spec, 'selector');
  const uidLabel = { 'batch.kubernetes.io/controller-uid': uid };
  // A job without labels of its own shares those of its template, the new ones among them. That doesn't apply with
  // `generateName`.
  const isShared = metadata['labels'] === templateMetadata['labels'] && metadata['generateName'] === undefined;
  const isLabelled = metadata['labels'] !== undefined && !isShared;
  return {
    ...object,
    metadata: isLabelled ? metadata : withLabels(metadata, labels),
    spec: {
      ...spec,
      selector: { ...selector, matchLabels: { ...objectAt(selector, 'matchLabels'), ...uidLabel } },
      template: { ...template, metadata: withLabels(templateMetadata, labels) },
    },
  };
}

/**
 * Guaranteed: requests equal limits of CPU and memory everywhere. BestEffort: none anywhere. Else Burstable. Pod-level
 * resources replace those of the containers; an amount of zero counts as none.
 */
export function qualityOfService(spec: JsonObject): string {
  const parts = hasPodResources(spec)
    ? [spec]
    : [...objectsAt(spec, 'containers'), ...objectsAt(spec, 'initContainers')];
  const amounts = parts.flatMap((part) =>
    ['cpu', 'memory'].map((name) => {
      const limit = objectAt(part, 'resources', 'limits')[name];
      return { limit, request: objectAt(part, 'resources', 'requests')[name] ?? limit };
    }),
  );
  if (amounts.every(({ limit, request }) => !isSome(limit) && !isSome(request))) return 'BestEffort';
  const isFixed = amounts.every(({ limit, request }) => isSome(limit) && compareAmounts(limit, request) === 0);
  return isFixed ? 'Guaranteed' : 'Burstable';
}

function isSome(amount: JsonValue | undefined): boolean {
  return compareAmounts(amount, '0') > 0;
}
