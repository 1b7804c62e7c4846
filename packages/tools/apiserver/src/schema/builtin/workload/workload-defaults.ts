/** Defaults of workloads, Jobs and autoscalers, as kube-apiserver 1.36 applies them. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt } from '../../../store/read-member.ts';
import { changeAt, changeEach, changeObject, type DefaultsByKind, fill, onSpec } from '../fill.ts';
import { defaultTemplate } from '../pod/pod-defaults.ts';
import { roundResources } from '../resource-lists.ts';
import { withPhase } from '../storage/storage-defaults.ts';

function defaultDeployment(spec: JsonObject): JsonObject {
  const filled = fill(defaultTemplate(spec), {
    replicas: 1,
    strategy: {},
    revisionHistoryLimit: 10,
    progressDeadlineSeconds: 600,
  });
  return changeObject(filled, 'strategy', (strategy) => {
    const typed = fill(strategy, { type: 'RollingUpdate' });
    if (typed['type'] !== 'RollingUpdate') return typed;
    const rolling = fill(objectAt(typed, 'rollingUpdate'), { maxUnavailable: '25%', maxSurge: '25%' });
    return { ...typed, rollingUpdate: rolling };
  });
}

function defaultStatefulSet(spec: JsonObject): JsonObject {
  const filled = fill(defaultTemplate(spec), {
    podManagementPolicy: 'OrderedReady',
    updateStrategy: {},
    replicas: 1,
    revisionHistoryLimit: 10,
    persistentVolumeClaimRetentionPolicy: {},
  });
  let out = changeObject(filled, 'updateStrategy', (strategy) => {
    const typed = fill(strategy, { type: 'RollingUpdate' });
    const isBare = typed === strategy && typed['rollingUpdate'] === undefined; // an explicit type without `rollingUpdate` gets no partition
    if (typed['type'] !== 'RollingUpdate' || isBare) return typed;
    return { ...typed, rollingUpdate: fill(objectAt(typed, 'rollingUpdate'), { partition: 0, maxUnavailable: 1 }) };
  });
  out = changeObject(out, 'persistentVolumeClaimRetentionPolicy', (policy) =>
    fill(policy, { whenDeleted: 'Retain', whenScaled: 'Retain' }),
  );
  return changeEach(out, 'volumeClaimTemplates', (claim) =>
    withPhase({
      ...fill(claim, { kind: 'PersistentVolumeClaim', apiVersion: 'v1' }),
      spec: fill(roundResources(objectAt(claim, 'spec')), { volumeMode: 'Filesystem' }),
    }),
  );
}

function defaultDaemonSet(spec: JsonObject): JsonObject {
  const filled = fill(defaultTemplate(spec), { updateStrategy: {}, revisionHistoryLimit: 10 });
  return changeObject(filled, 'updateStrategy', (strategy) => {
    const typed = fill(strategy, { type: 'RollingUpdate' });
    if (typed['type'] !== 'RollingUpdate') return typed;
    return { ...typed, rollingUpdate: fill(objectAt(typed, 'rollingUpdate'), { maxUnavailable: 1, maxSurge: 0 }) };
  });
}

/** A ReplicationController's selector and labels default to those of its template. */
function defaultController(controller: JsonObject): JsonObject {
  const labels = objectAt(controller, 'spec', 'template', 'metadata', 'labels');
  const spec = fill(defaultTemplate(objectAt(controller, 'spec')), { replicas: 1 });
  if (Object.keys(labels).length === 0) return { ...controller, spec };
  return withTemplateLabels({ ...controller, spec: fill(spec, { selector: labels }) });
}

/** Without labels of its own, an object has those of its pods. */
export function withTemplateLabels(object: JsonObject): JsonObject {
  const labels = objectAt(object, 'spec', 'template', 'metadata', 'labels');
  const metadata = objectAt(object, 'metadata');
  if (Object.keys(labels).length === 0 || metadata['labels'] !== undefined) return object;
  return { ...object, metadata: { ...metadata, labels } };
}

function defaultJob(spec: JsonObject): JsonObject {
  // completions default to 1 only if parallelism is unset too; parallelism always defaults to 1
  const counts = spec['completions'] === undefined && spec['parallelism'] === undefined ? { completions: 1 } : {};
  const withConditions = changeObject(spec, 'podFailurePolicy', (policy) =>
    changeEach(policy, 'rules', (rule) =>
      changeEach(rule, 'onPodConditions', (pattern) => fill(pattern, { status: 'True' })),
    ),
  );
  return fill(defaultTemplate(withConditions), {
    ...counts,
    parallelism: 1,
    backoffLimit: spec['backoffLimitPerIndex'] === undefined ? 6 : 2 ** 31 - 1,
    completionMode: 'NonIndexed',
    suspend: false,
    podReplacementPolicy: spec['podFailurePolicy'] === undefined ? 'TerminatingOrFailed' : 'Failed',
    manualSelector: false,
  });
}

function defaultCronJob(spec: JsonObject): JsonObject {
  const filled = fill(spec, {
    concurrencyPolicy: 'Allow',
    suspend: false,
    successfulJobsHistoryLimit: 3,
    failedJobsHistoryLimit: 1,
  });
  return changeAt(filled, ['jobTemplate', 'spec'], defaultTemplate);
}

const scaleUpRules = {
  stabilizationWindowSeconds: 0,
  selectPolicy: 'Max',
  policies: [
    { type: 'Pods', value: 4, periodSeconds: 15 },
    { type: 'Percent', value: 100, periodSeconds: 15 },
  ],
};
const scaleDownRules = { selectPolicy: 'Max', policies: [{ type: 'Percent', value: 100, periodSeconds: 15 }] };

function defaultAutoscaler(spec: JsonObject): JsonObject {
  const filled = changeObject(fill(spec, { minReplicas: 1 }), 'behavior', (behavior) => ({
    scaleUp: fill(objectAt(behavior, 'scaleUp'), scaleUpRules),
    scaleDown: fill(objectAt(behavior, 'scaleDown'), scaleDownRules),
  }));
  if (filled['metrics'] !== undefined || filled['targetCPUUtilizationPercentage'] !== undefined) return filled;
  const target = { type: 'Utilization', averageUtilization: 80 };
  return { ...filled, metrics: [{ type: 'Resource', resource: { name: 'cpu', target } }] };
}

export const workloadDefaults: DefaultsByKind = {
  ReplicationController: defaultController,
  'apps/Deployment': onSpec(defaultDeployment),
  'apps/ReplicaSet': onSpec((spec) => fill(defaultTemplate(spec), { replicas: 1 })),
  'apps/StatefulSet': onSpec(defaultStatefulSet),
  'apps/DaemonSet': onSpec(defaultDaemonSet),
  'batch/Job': (job) => withTemplateLabels(onSpec(defaultJob)(job)),
  'batch/CronJob': onSpec(defaultCronJob),
  'autoscaling/HorizontalPodAutoscaler': (object) => ({ ...object, spec: defaultAutoscaler(objectAt(object, 'spec')) }),
};
