/** apps/v1: Deployment, ReplicaSet, StatefulSet, DaemonSet and ControllerRevision; core/v1 ReplicationController. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt } from '../../../store/read-member.ts';
import { type Change, changes, immutable, neverDecreases } from '../../rules/change-checks.ts';
import {
  all,
  atLeast,
  type Check,
  each,
  fields,
  nonNegative,
  type ObjectCheck,
  oneOf,
  required,
  unlessEmpty,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { atMostHundredPercent, countOrPercent, countOrPercentage, label, labels } from '../../rules/text-checks.ts';
import { claimSpec } from '../storage/claim-rules.ts';
import { checkTemplate } from '../pod/pod-spec-rules.ts';
import { checkCounts, checkLongRunningPods, checkSelection } from './template-rules.ts';

const counters = { replicas: nonNegative, minReadySeconds: nonNegative, revisionHistoryLimit: nonNegative };

// --- Deployment and ReplicaSet ------------------------------------------------------------------------------------

const selection: ObjectCheck = (spec, at) =>
  checkSelection(spec, at, {
    name: 'deployment',
    template: 'ReplicaSet',
    unusable: 'invalid label selector',
    isSelectorRequired: true,
  });

/** `maxUnavailable` and `maxSurge` can't both be 0. */
const deploymentSteps: Check = fields(
  { maxUnavailable: all(countOrPercent, atMostHundredPercent), maxSurge: countOrPercent },
  ({ maxUnavailable, maxSurge }, at) => {
    if (countOrPercentage(maxUnavailable) !== 0 || countOrPercentage(maxSurge) !== 0) return;
    at.field('maxUnavailable').invalid(maxUnavailable ?? 0, 'may not be 0 when `maxSurge` is 0');
  },
);

/** apps/v1 DeploymentStrategy */
const deploymentStrategy: Check = fields({}, (strategy, at) => {
  const { rollingUpdate } = strategy;
  const place = at.field('rollingUpdate');
  if (strategy['type'] === 'RollingUpdate') {
    if (rollingUpdate === undefined) place.required('this should be defaulted and never be nil');
    else deploymentSteps(rollingUpdate, place);
  } else if (strategy['type'] !== 'Recreate') at.notSupported(strategy, ['Recreate', 'RollingUpdate']);
  else if (rollingUpdate !== undefined) {
    place.forbidden("may not be specified when strategy `type` is 'Recreate'");
  }
});

const progressDeadline: ObjectCheck = ({ progressDeadlineSeconds: deadline, minReadySeconds: ready }, at) => {
  if (typeof deadline !== 'number' || deadline > (typeof ready === 'number' ? ready : 0)) return;
  at.field('progressDeadlineSeconds').invalid(deadline, 'must be greater than minReadySeconds');
};

/** A status that counts replicas; `parts` are those among them that are subsets of `replicas`. */
function replicaStatus(...parts: readonly string[]): Change {
  const others = ['replicas', 'observedGeneration', 'unavailableReplicas', 'terminatingReplicas', 'collisionCount'];
  return (now, _before, at) =>
    checkCounts(now['status'], at.field('status'), { counts: [...others, ...parts], parts, ready: 'readyReplicas' });
}

const deploymentStatus = replicaStatus('updatedReplicas', 'readyReplicas', 'availableReplicas');
const replicaSetStatus = replicaStatus('fullyLabeledReplicas', 'readyReplicas', 'availableReplicas');

// --- StatefulSet --------------------------------------------------------------------------------------------------

const notZero: Check = (value, at) => {
  if (value !== undefined && countOrPercentage(value) === 0) at.invalid(value, 'cannot be 0');
};

const statefulSetSteps: Check = fields({
  partition: nonNegative,
  maxUnavailable: all(countOrPercent, notZero, atMostHundredPercent),
});

/** apps/v1 StatefulSetUpdateStrategy */
const statefulSetStrategy: Check = fields({}, (strategy, at) => {
  const { type, rollingUpdate } = strategy;
  if (type === 'RollingUpdate') statefulSetSteps(rollingUpdate, at.field('rollingUpdate'));
  else if (type !== 'OnDelete') at.invalid(strategy, "must be 'RollingUpdate' or 'OnDelete'");
  else if (rollingUpdate !== undefined) {
    at.field('rollingUpdate').invalid(rollingUpdate, "only allowed for updateStrategy 'RollingUpdate'");
  }
});

const retention: Check = oneOf('Retain', 'Delete');

const statefulSetSpec: Check = fields(
  {
    ...counters,
    podManagementPolicy: required((policy, at) => {
      if (policy !== 'OrderedReady' && policy !== 'Parallel')
        at.invalid(policy, "must be 'OrderedReady' or 'Parallel'");
    }),
    updateStrategy: statefulSetStrategy,
    persistentVolumeClaimRetentionPolicy: fields({ whenDeleted: retention, whenScaled: retention }),
    volumeClaimTemplates: each(fields({ spec: claimSpec })),
    serviceName: unlessEmpty(label),
    ordinals: fields({ start: nonNegative }),
  },
  (spec, at) => {
    // the controller gives each pod a host name and a subdomain of its own
    const template = objectAt(spec, 'template');
    const { hostname: _hostname, subdomain: _subdomain, ...podSpec } = objectAt(template, 'spec');
    const checked = { ...spec, template: { ...template, spec: podSpec } };
    checkSelection(checked, at, {
      name: 'statefulset',
      template: 'StatefulSet',
      unusable: '',
      isSelectorRequired: true,
    });
  },
);

const mutableInStatefulSet = [
  'replicas',
  'ordinals',
  'template',
  'updateStrategy',
  'revisionHistoryLimit',
  'persistentVolumeClaimRetentionPolicy',
  'minReadySeconds',
];

const statefulSetChange: Change = (now, before, at) => {
  const fixed = (object: JsonObject): JsonObject =>
    Object.fromEntries(
      Object.entries(objectAt(object, 'spec')).filter(([name]) => !mutableInStatefulSet.includes(name)),
    );
  if (sameJson(fixed(now), fixed(before))) return;
  const named = mutableInStatefulSet.map((name) => `'${name}'`);
  const listed = `${named.slice(0, -1).join(', ')} and ${named.at(-1)}`;
  at.field('spec').forbidden(`updates to statefulset spec for fields other than ${listed} are forbidden`);
};

const statefulSetStatus: Change = (now, _before, at) =>
  checkCounts(now['status'], at.field('status'), {
    counts: [
      'replicas',
      'readyReplicas',
      'currentReplicas',
      'updatedReplicas',
      'availableReplicas',
      'observedGeneration',
      'collisionCount',
    ],
    parts: ['readyReplicas', 'currentReplicas', 'updatedReplicas', 'availableReplicas'],
    ready: 'status.readyReplicas',
  });

// --- DaemonSet ----------------------------------------------------------------------------------------------------

/** Exactly one of `maxSurge` and `maxUnavailable` must be non-zero. */
const daemonSetSteps: Check = fields(
  {
    maxUnavailable: all(countOrPercent, atMostHundredPercent),
    maxSurge: all(countOrPercent, atMostHundredPercent),
  },
  ({ maxUnavailable, maxSurge }, at) => {
    const [hasUnavailable, hasSurge] = [maxUnavailable, maxSurge].map((value) => countOrPercentage(value) !== 0);
    if (hasUnavailable && hasSurge) {
      at.field('maxSurge').invalid(maxSurge, 'may not be set when maxUnavailable is non-zero');
    } else if (!hasUnavailable && !hasSurge) at.field('maxUnavailable').required('cannot be 0 when maxSurge is 0');
  },
);

/** apps/v1 DaemonSetUpdateStrategy */
const daemonSetStrategy: Check = fields({}, (strategy, at) => {
  const { type, rollingUpdate } = strategy;
  if (type === 'OnDelete') return;
  if (type !== 'RollingUpdate') at.notSupported(strategy, ['RollingUpdate', 'OnDelete']);
  else if (rollingUpdate === undefined) at.field('rollingUpdate').required();
  else daemonSetSteps(rollingUpdate, at.field('rollingUpdate'));
});

const daemonSetSpec: Check = fields({ ...counters, updateStrategy: daemonSetStrategy }, (spec, at) =>
  checkSelection(spec, at, { name: 'daemonset', template: 'DaemonSet', isSelectorRequired: false }),
);

const daemonSetStatus: Change = (now, _before, at) =>
  checkCounts(now['status'], at.field('status'), {
    counts: [
      'currentNumberScheduled',
      'numberMisscheduled',
      'desiredNumberScheduled',
      'numberReady',
      'observedGeneration',
      'updatedNumberScheduled',
      'numberAvailable',
      'numberUnavailable',
      'collisionCount',
    ],
  });

// --- ReplicationController ----------------------------------------------------------------------------------------

const controllerSpec: Check = fields({ ...counters, selector: required(labels) }, (spec, at) => {
  const template = spec['template'];
  const place = at.field('template');
  if (!isJsonObject(template)) {
    place.required();
    return;
  }
  const given = objectAt(template, 'metadata', 'labels');
  const wanted = Object.entries(objectAt(spec, 'selector'));
  if (!wanted.every(([name, value]) => given[name] === value)) {
    place.field('metadata.labels').invalid(given, '`selector` does not match template `labels`');
  }
  checkTemplate(template, place);
  checkLongRunningPods(objectAt(template, 'spec'), place.field('spec'), 'ReplicationController');
});

// --- ControllerRevision -------------------------------------------------------------------------------------------

const revisionData: Check = fields({}, ({ data }, at) => {
  const place = at.field('data');
  if (data === undefined || data === null) place.required('data is mandatory');
  else if (!isJsonObject(data)) place.required('data must be a valid JSON object');
});

const collisions = neverDecreases('status.collisionCount');

export const workloadRules: RulesByKind = {
  'apps/Deployment': {
    object: withSpec(
      fields(
        { ...counters, strategy: deploymentStrategy, progressDeadlineSeconds: nonNegative },
        selection,
        progressDeadline,
      ),
    ),
    update: immutable('spec.selector'),
    status: changes(deploymentStatus, collisions),
  },
  'apps/ReplicaSet': {
    object: withSpec(fields(counters, selection)),
    update: immutable('spec.selector'),
    status: replicaSetStatus,
  },
  'apps/StatefulSet': {
    object: withSpec(statefulSetSpec),
    update: statefulSetChange,
    status: changes(statefulSetStatus, collisions),
  },
  'apps/DaemonSet': {
    object: withSpec(daemonSetSpec),
    update: immutable('spec.selector'),
    status: changes(daemonSetStatus, collisions),
  },
  'apps/ControllerRevision': {
    object: fields({ revision: atLeast(0) }),
    create: revisionData,
    update: immutable('data'),
  },
  ReplicationController: { object: withSpec(controllerSpec), status: replicaSetStatus },
};
