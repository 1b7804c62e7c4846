/** The columns that kube-apiserver shows for built-in kinds; kinds without an entry show name and age. */
import { packageOf } from '../schema/bundle.ts';
import type { JsonValue } from '../schema/schema-node.ts';
import { typeDocs } from '../schema/type-docs.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textsAt } from '../store/read-member.ts';
import { classOf } from '../workloads/storage/class-of.ts';
import {
  availableText,
  claimText,
  controllerText,
  paramKindText,
  paramRefText,
  quotaText,
  requestedDuration,
  requestState,
  serviceText,
} from './admin-cells.ts';
import { ageOf } from './human-duration.ts';
import {
  accessModes,
  agoOr,
  containerNames,
  count,
  cronTemplate,
  endpointsText,
  externalAddress,
  fewText,
  images,
  ingressHosts,
  jobCompletions,
  jobDuration,
  jobStatus,
  loadBalancerAddresses,
  metricsText,
  nodeAddress,
  nodeInfo,
  nodeRoles,
  nodeStatus,
  numberAt,
  parametersText,
  referenceText,
  roleText,
  selectorOrNone,
  servicePorts,
  shown,
  spec,
  status,
} from './kind-cells.ts';
import { gatesText, readyText, restartsText, statusWord } from './pod-cells.ts';
import { nameColumn, type TableColumn, type TablePrinter } from './table.ts';

/** `Name`, `Name:integer` or `Name^` (wide output only), and the cell. */
type Column = readonly [heading: string, cell: (object: KubeObject, nowMs: number) => JsonValue];

const age: Column = ['Age', (object, nowMs) => ageOf(object.metadata.creationTimestamp, nowMs)];
const webhookColumns: readonly Column[] = [['Webhooks:integer', (object) => objectsAt(object, 'webhooks').length], age];
const policyBindingColumns: readonly Column[] = [
  ['PolicyName', (object) => textAt(spec(object), 'policyName')],
  ['ParamRef', paramRefText],
  age,
];

/** By `group/Kind`, or `Kind` of the core group; the name comes first unless a kind places it elsewhere. */
const columnsOf: Readonly<Record<string, readonly Column[]>> = {
  Pod: [
    ['Ready', readyText],
    ['Status', statusWord],
    ['Restarts', restartsText],
    age,
    ['IP^', (pod) => textAt(status(pod), 'podIP') || '<none>'],
    ['Node^', (pod) => textAt(spec(pod), 'nodeName') || '<none>'],
    ['Nominated Node^', (pod) => textAt(status(pod), 'nominatedNodeName') || '<none>'],
    ['Readiness Gates^', gatesText],
  ],
  'apps/Deployment': [
    ['Ready', (object) => `${numberAt(status(object), 'readyReplicas')}/${numberAt(spec(object), 'replicas')}`],
    ['Up-to-date', (object) => numberAt(status(object), 'updatedReplicas')],
    ['Available', (object) => numberAt(status(object), 'availableReplicas')],
    age,
    ...templateColumns(),
  ],
  'apps/ReplicaSet': [...replicaColumns(), age, ...templateColumns()],
  ReplicationController: [...replicaColumns(), age, ...templateColumns()],
  'apps/StatefulSet': [
    ['Ready', (object) => `${numberAt(status(object), 'readyReplicas')}/${numberAt(spec(object), 'replicas')}`],
    age,
    ...templateColumns().slice(0, 2),
  ],
  'apps/DaemonSet': [
    ['Desired:integer', (object) => numberAt(status(object), 'desiredNumberScheduled')],
    ['Current:integer', (object) => numberAt(status(object), 'currentNumberScheduled')],
    ['Ready:integer', (object) => numberAt(status(object), 'numberReady')],
    ['Up-to-date:integer', (object) => numberAt(status(object), 'updatedNumberScheduled')],
    ['Available:integer', (object) => numberAt(status(object), 'numberAvailable')],
    ['Node Selector', (object) => selectorOrNone(objectAt(spec(object), 'template', 'spec', 'nodeSelector'))],
    age,
    ...templateColumns(),
  ],
  'batch/Job': [
    ['Status', jobStatus],
    ['Completions', jobCompletions],
    ['Duration', jobDuration],
    age,
    ...templateColumns(),
  ],
  'batch/CronJob': [
    ['Schedule', (object) => textAt(spec(object), 'schedule')],
    ['Timezone', (object) => textAt(spec(object), 'timeZone') || '<none>'],
    ['Suspend:boolean', (object) => (spec(object)['suspend'] === true ? 'True' : 'False')],
    ['Active:integer', (object) => objectsAt(status(object), 'active').length],
    ['Last Schedule', (object, nowMs) => agoOr('<none>', status(object)['lastScheduleTime'], nowMs)],
    age,
    ['Containers^', (object) => containerNames(cronTemplate(object))],
    ['Images^', (object) => images(cronTemplate(object))],
    ['Selector^', (object) => selectorOrNone(objectAt(spec(object), 'jobTemplate', 'spec')['selector'])],
  ],
  Service: [
    ['Type', (object) => textAt(spec(object), 'type')],
    ['Cluster-IP', (object) => textAt(spec(object), 'clusterIP') || '<none>'],
    ['External-IP', externalAddress],
    ['Port(s)', servicePorts],
    age,
    ['Selector^', (object) => selectorOrNone(spec(object)['selector'])],
  ],
  'networking.k8s.io/Ingress': [
    ['Class', (object) => textAt(spec(object), 'ingressClassName') || '<none>'],
    ['Hosts', ingressHosts],
    ['Address', (object) => loadBalancerAddresses(status(object))],
    ['Ports', (object) => (objectsAt(spec(object), 'tls').length > 0 ? '80, 443' : '80')],
    age,
  ],
  'networking.k8s.io/IngressClass': [
    ['Controller', (object) => textAt(spec(object), 'controller')],
    ['Parameters', (object) => parametersText(objectAt(spec(object), 'parameters'))],
    age,
  ],
  'networking.k8s.io/NetworkPolicy': [['Pod-Selector', (object) => selectorOrNone(spec(object)['podSelector'])], age],
  Endpoints: [['Endpoints', (object) => endpointsText(objectsAt(object, 'subsets'))], age],
  'discovery.k8s.io/EndpointSlice': [
    ['AddressType', (object) => textAt(object, 'addressType')],
    [
      'Ports',
      (object) =>
        fewText(
          objectsAt(object, 'ports').map((port) => shown(port['port'] ?? '*')),
          '<unset>',
        ),
    ],
    [
      'Endpoints',
      (object) =>
        fewText(
          objectsAt(object, 'endpoints').flatMap((end) => textsAt(end, 'addresses')),
          '<unset>',
        ),
    ],
    age,
  ],
  ConfigMap: [['Data', (object) => count(object['data']) + count(object['binaryData'])], age],
  Secret: [['Type', (object) => textAt(object, 'type')], ['Data', (object) => count(object['data'])], age],
  ServiceAccount: [['Secrets', (object) => objectsAt(object, 'secrets').length], age],
  Namespace: [['Status', (object) => textAt(status(object), 'phase')], age],
  Node: [
    ['Status', nodeStatus],
    ['Roles', nodeRoles],
    age,
    ['Version', (object) => textAt(objectAt(status(object), 'nodeInfo'), 'kubeletVersion')],
    ['Internal-IP^', (object) => nodeAddress(object, 'InternalIP')],
    ['External-IP^', (object) => nodeAddress(object, 'ExternalIP')],
    ['OS-Image^', (object) => nodeInfo(object, 'osImage')],
    ['Kernel-Version^', (object) => nodeInfo(object, 'kernelVersion')],
    ['Container-Runtime^', (object) => nodeInfo(object, 'containerRuntimeVersion')],
  ],
  PersistentVolumeClaim: [
    [
      'Status',
      (object) => (object.metadata.deletionTimestamp === undefined ? textAt(status(object), 'phase') : 'Terminating'),
    ],
    ['Volume', (object) => textAt(spec(object), 'volumeName')],
    ['Capacity', (object) => textAt(objectAt(status(object), 'capacity'), 'storage')],
    ['Access Modes', (object) => accessModes(status(object))],
    ['StorageClass', classOf],
    ['VolumeAttributesClass', (object) => textAt(spec(object), 'volumeAttributesClassName') || '<unset>'],
    age,
    ['VolumeMode^', (object) => textAt(spec(object), 'volumeMode') || '<unset>'],
  ],
  PersistentVolume: [
    ['Capacity', (object) => textAt(objectAt(spec(object), 'capacity'), 'storage')],
    ['Access Modes', (object) => accessModes(spec(object))],
    ['Reclaim Policy', (object) => textAt(spec(object), 'persistentVolumeReclaimPolicy')],
    [
      'Status',
      (object) => (object.metadata.deletionTimestamp === undefined ? textAt(status(object), 'phase') : 'Terminating'),
    ],
    ['Claim', claimText],
    ['StorageClass', classOf],
    ['VolumeAttributesClass', (object) => textAt(spec(object), 'volumeAttributesClassName') || '<unset>'],
    ['Reason', (object) => textAt(status(object), 'reason')],
    age,
    ['VolumeMode^', (object) => textAt(spec(object), 'volumeMode') || '<unset>'],
  ],
  ResourceQuota: [
    ['Request', (object) => quotaText(object, 'requests')],
    ['Limit', (object) => quotaText(object, 'limits')],
    age,
  ],
  LimitRange: [['Created At:date', (object) => object.metadata.creationTimestamp ?? null]],
  'apps/ControllerRevision': [
    ['Controller', controllerText],
    ['Revision', (object) => numberAt(object, 'revision')],
    age,
  ],
  'certificates.k8s.io/CertificateSigningRequest': [
    age,
    ['SignerName', (object) => textAt(spec(object), 'signerName') || '<none>'],
    ['Requestor', (object) => textAt(spec(object), 'username')],
    ['RequestedDuration', requestedDuration],
    ['Condition', requestState],
  ],
  'admissionregistration.k8s.io/MutatingWebhookConfiguration': webhookColumns,
  'admissionregistration.k8s.io/ValidatingWebhookConfiguration': webhookColumns,
  'admissionregistration.k8s.io/ValidatingAdmissionPolicy': [
    ['Validations:integer', (object) => objectsAt(spec(object), 'validations').length],
    ['ParamKind', paramKindText],
    age,
  ],
  'admissionregistration.k8s.io/MutatingAdmissionPolicy': [
    ['Mutations:integer', (object) => objectsAt(spec(object), 'mutations').length],
    ['ParamKind', paramKindText],
    age,
  ],
  'admissionregistration.k8s.io/ValidatingAdmissionPolicyBinding': policyBindingColumns,
  'admissionregistration.k8s.io/MutatingAdmissionPolicyBinding': policyBindingColumns,
  'apiregistration.k8s.io/APIService': [['Service', serviceText], ['Available', availableText], age],
  'storage.k8s.io/StorageClass': [
    ['Provisioner', (object) => textAt(object, 'provisioner')],
    ['ReclaimPolicy', (object) => textAt(object, 'reclaimPolicy')],
    ['VolumeBindingMode', (object) => textAt(object, 'volumeBindingMode')],
    ['AllowVolumeExpansion', (object) => object['allowVolumeExpansion'] === true],
    age,
  ],
  'scheduling.k8s.io/PriorityClass': [
    ['Value', (object) => numberAt(object, 'value')],
    ['Global-Default', (object) => object['globalDefault'] === true],
    age,
    ['PreemptionPolicy', (object) => textAt(object, 'preemptionPolicy')],
  ],
  'policy/PodDisruptionBudget': [
    ['Min Available', (object) => shown(spec(object)['minAvailable'] ?? 'N/A')],
    ['Max Unavailable', (object) => shown(spec(object)['maxUnavailable'] ?? 'N/A')],
    ['Allowed Disruptions:integer', (object) => numberAt(status(object), 'disruptionsAllowed')],
    age,
  ],
  'autoscaling/HorizontalPodAutoscaler': [
    ['Reference', (object) => referenceText(objectAt(spec(object), 'scaleTargetRef'))],
    ['Targets', (object) => (objectsAt(spec(object), 'metrics').length === 0 ? '<none>' : metricsText(object))],
    ['MinPods', (object) => shown(spec(object)['minReplicas'] ?? '<unset>')],
    ['MaxPods', (object) => numberAt(spec(object), 'maxReplicas')],
    ['Replicas', (object) => numberAt(status(object), 'currentReplicas')],
    age,
  ],
  'coordination.k8s.io/Lease': [['Holder', (object) => textAt(spec(object), 'holderIdentity')], age],
  'rbac.authorization.k8s.io/Role': [['Created At:date', (object) => object.metadata.creationTimestamp ?? null]],
  'rbac.authorization.k8s.io/ClusterRole': [['Created At:date', (object) => object.metadata.creationTimestamp ?? null]],
  'rbac.authorization.k8s.io/RoleBinding': [['Role', roleText], age, ...subjectColumns()],
  'rbac.authorization.k8s.io/ClusterRoleBinding': [['Role', roleText], age, ...subjectColumns()],
  'apiextensions.k8s.io/CustomResourceDefinition': [
    ['Created At:date', (object) => object.metadata.creationTimestamp ?? null],
  ],
  Event: eventColumns('involvedObject', 'source', 'message', 'firstTimestamp', 'lastTimestamp', 'count'),
  'events.k8s.io/Event': eventColumns(
    'regarding',
    'deprecatedSource',
    'note',
    'deprecatedFirstTimestamp',
    'deprecatedLastTimestamp',
    'deprecatedCount',
  ),
};

const nameAndAge: readonly Column[] = [age];
const printers = new Map<string, TablePrinter>();

/** The printer of a built-in kind. */
export function kindPrinter(group: string, kind: string): TablePrinter {
  const key = group === '' ? kind : `${group}/${kind}`;
  let printer = printers.get(key);
  if (printer === undefined) printers.set(key, (printer = compilePrinter(columnsOf[key] ?? nameAndAge, group, kind)));
  return printer;
}

function compilePrinter(columns: readonly Column[], group: string, kind: string): TablePrinter {
  const definition = `${packageOf(group, 'v1')}.${kind}`;
  const definitions = columns.map(([heading]) => readHeading(heading, definition));
  const cells = (object: KubeObject, nowMs: number): JsonValue[] => columns.map(([, cell]) => cell(object, nowMs));
  if (kind === 'Event') {
    const last = { ...nameColumn(), priority: 1 };
    return {
      columns: [...definitions, last],
      cells: (object, nowMs) => [...cells(object, nowMs), object.metadata.name ?? ''],
    };
  }
  return {
    columns: [nameColumn(), ...definitions],
    cells: (object, nowMs) => [nameCell(object, kind), ...cells(object, nowMs)],
  };
}

function nameCell({ metadata: { name = '', annotations } }: KubeObject, kind: string): string {
  const isDefault = kind === 'StorageClass' && annotations?.['storageclass.kubernetes.io/is-default-class'] === 'true';
  return isDefault ? `${name} (default)` : name;
}

function readHeading(heading: string, definition: string): TableColumn {
  const wide = heading.endsWith('^');
  const [name = '', type = 'string'] = (wide ? heading.slice(0, -1) : heading).split(':');
  const description =
    name === 'Age'
      ? (typeDocs('meta.ObjectMeta')?.fields.get('creationTimestamp') ?? 'How long ago the object was created.')
      : (typeDocs(definition)?.fields.get(name.toLowerCase()) ?? `${name} of the object.`);
  return { name, type: type as TableColumn['type'], format: '', description, priority: wide ? 1 : 0 };
}

function replicaColumns(): readonly Column[] {
  return [
    ['Desired:integer', (object) => numberAt(spec(object), 'replicas')],
    ['Current:integer', (object) => numberAt(status(object), 'replicas')],
    ['Ready:integer', (object) => numberAt(status(object), 'readyReplicas')],
  ];
}

function templateColumns(): readonly Column[] {
  const podSpec = (object: KubeObject): JsonObject => objectAt(spec(object), 'template', 'spec');
  return [
    ['Containers^', (object) => containerNames(podSpec(object))],
    ['Images^', (object) => images(podSpec(object))],
    ['Selector^', (object) => selectorOrNone(spec(object)['selector'])],
  ];
}

function subjectColumns(): readonly Column[] {
  const named = (object: KubeObject, kind: string): string =>
    objectsAt(object, 'subjects')
      .filter((subject) => subject['kind'] === kind)
      .map((subject) => (kind === 'ServiceAccount' ? `${textAt(subject, 'namespace')}/` : '') + textAt(subject, 'name'))
      .join(', ');
  return [
    ['Users^', (object) => named(object, 'User')],
    ['Groups^', (object) => named(object, 'Group')],
    ['ServiceAccounts^', (object) => named(object, 'ServiceAccount')],
  ];
}

/** Both kinds of Event have the same columns under different field names. */
function eventColumns(
  subject: string,
  source: string,
  message: string,
  first: string,
  last: string,
  counter: string,
): readonly Column[] {
  const firstSeen = (object: KubeObject, nowMs: number): string =>
    agoOr(agoOr('<unknown>', object['eventTime'], nowMs), object[first], nowMs);
  const lastSeen = (object: KubeObject, nowMs: number): string =>
    agoOr(agoOr(firstSeen(object, nowMs), object[last], nowMs), objectAt(object, 'series')['lastObservedTime'], nowMs);
  return [
    ['Last Seen', lastSeen],
    ['Type', (object) => textAt(object, 'type')],
    ['Reason', (object) => textAt(object, 'reason')],
    [
      'Object',
      (object) => {
        const target = objectAt(object, subject);
        const name = textAt(target, 'name');
        return `${textAt(target, 'kind').toLowerCase()}${name === '' ? '' : `/${name}`}`;
      },
    ],
    ['Subobject^', (object) => textAt(objectAt(object, subject), 'fieldPath')],
    [
      'Source^',
      (object) => {
        const given = objectAt(object, source);
        const component =
          textAt(given, 'component') || textAt(object, 'reportingComponent') || textAt(object, 'reportingController');
        const instance = textAt(given, 'host') || textAt(object, 'reportingInstance');
        return instance === '' ? component : `${component}, ${instance}`;
      },
    ],
    ['Message', (object) => textAt(object, message).trim()],
    ['First Seen^', firstSeen],
    ['Count^', (object) => numberAt(objectAt(object, 'series'), 'count') || Math.max(1, numberAt(object, counter))],
  ];
}
