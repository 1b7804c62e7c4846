/** core/v1 Container and EphemeralContainer. */
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectsAt, textAt } from '../../../store/read-member.ts';
import {
  absent,
  all,
  alwaysOneOf,
  atMostItems,
  type Check,
  each,
  fields,
  isEmpty,
  type ObjectCheck,
  oneOf,
  portNumber,
  repeated,
  required,
  unique,
  unlessEmpty,
} from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import { label, portName } from '../../rules/text-checks.ts';
import { environment, environmentSources } from './environment-rules.ts';
import { volumeDevices, volumeMounts } from './mount-rules.ts';
import type { PodFacts } from './pod-facts.ts';
import { lifecycleAndProbes } from './probe-rules.ts';
import { resourceRequirements } from './resource-rules.ts';
import { containerSecurityContext } from './security-context-rules.ts';

/** core/v1 ContainerPort */
const containerPort: Check = fields({
  name: unlessEmpty(portName),
  containerPort: required(portNumber),
  hostPort: unlessEmpty(portNumber),
  protocol: required(oneOf('SCTP', 'TCP', 'UDP')),
});

/** What happens to a container whose resources change while it runs. */
const resizePolicy: ObjectCheck<PodFacts> = (container, at) => {
  const list = at.field('resizePolicy');
  const policies = objectsAt(container, 'resizePolicy');
  const isRepeated = repeated(policies.map(({ resourceName }) => resourceName));
  for (const [index, policy] of policies.entries()) {
    const [resource, restart] = [textAt(policy, 'resourceName'), textAt(policy, 'restartPolicy')];
    if (isRepeated[index]) list.index(index).duplicate(resource);
    required(oneOf('cpu', 'memory'))(resource, list);
    required(oneOf('NotRequired', 'RestartContainer'))(restart, list);
    if (at.about.restartPolicy === 'Never' && restart !== 'NotRequired') {
      list.invalid(restart, "must be 'NotRequired' when `restartPolicy` is 'Never'");
    }
  }
};

const exitCodes = fields({ operator: alwaysOneOf('In', 'NotIn'), values: atMostItems(255) });

/** core/v1 ContainerRestartRule */
const restartRule = fields({
  action: alwaysOneOf('Restart', 'RestartAllContainers'),
  exitCodes: (codes, at) => (codes === undefined ? at.required('must be specified') : exitCodes(codes, at)),
});

/** A container can have its own restart policy and rules. */
const restarts: Readonly<Record<string, Check>> = {
  restartPolicy: oneOf('Always', 'OnFailure', 'Never'),
  restartPolicyRules: all(atMostItems(20), each(restartRule)),
};

const rulesNeedPolicy: ObjectCheck = ({ restartPolicy, restartPolicyRules }, at) => {
  if (restartPolicy !== undefined || isEmpty(restartPolicyRules)) return;
  at.field('restartPolicy').required('must specify restartPolicy when restart rules are used');
};

const commonFields: Readonly<Record<string, Check<PodFacts>>> = {
  name: required(label),
  image: required(),
  terminationMessagePolicy: required(oneOf('File', 'FallbackToLogsOnError')),
  imagePullPolicy: required(oneOf('Always', 'IfNotPresent', 'Never')),
  ports: all(each(containerPort), unique('name')),
  env: environment,
  envFrom: environmentSources,
  resources: resourceRequirements,
  securityContext: containerSecurityContext,
};

const commonRules = [volumeMounts, volumeDevices, resizePolicy];
const runningRules = [...commonRules, rulesNeedPolicy];

const container = fields<PodFacts>({ ...commonFields, ...lifecycleAndProbes, ...restarts }, ...runningRules);

const notBesideOthers = absent('may not be set for init containers without restartPolicy=Always');

/** An init container that exits before the others start, and therefore has neither probes nor hooks. */
const initContainer = fields<PodFacts>(
  {
    ...commonFields,
    ...restarts,
    ...Object.fromEntries(Object.keys(lifecycleAndProbes).map((name) => [name, notBesideOthers])),
  },
  ...runningRules,
);

const cannotBeSet = absent('cannot be set for an Ephemeral Container');

const ephemeralContainer = fields<PodFacts>(
  {
    ...commonFields,
    ...Object.fromEntries(
      [...Object.keys({ ...lifecycleAndProbes, ...restarts }), 'ports', 'resizePolicy'].map((name) => [
        name,
        cannotBeSet,
      ]),
    ),
    resources: unlessEmpty(cannotBeSet),
    volumeMounts: each(fields({ subPath: unlessEmpty(cannotBeSet), subPathExpr: unlessEmpty(cannotBeSet) })),
  },
  ...commonRules,
);

const mainContainers = required(each(container));
const ephemeralContainers = each(ephemeralContainer);

/** All three lists of a pod: names are unique across them, host ports within the containers that run together. */
export const containers: ObjectCheck<PodFacts> = (spec, at) => {
  const names = new Set<string>();
  mainContainers(spec['containers'], at.field('containers'));
  uniqueNames(objectsAt(spec, 'containers'), at.field('containers'), names);
  uniqueHostPorts(objectsAt(spec, 'containers'), at.field('containers'));
  for (const [index, item] of objectsAt(spec, 'initContainers').entries()) {
    const place = at.field('initContainers').index(index);
    (item['restartPolicy'] === 'Always' ? container : initContainer)(item, place);
    uniqueHostPorts([item], at.field('initContainers'));
  }
  uniqueNames(objectsAt(spec, 'initContainers'), at.field('initContainers'), names);
  const targets = new Set(names);
  ephemeralContainers(spec['ephemeralContainers'], at.field('ephemeralContainers'));
  uniqueNames(objectsAt(spec, 'ephemeralContainers'), at.field('ephemeralContainers'), names);
  for (const [index, item] of objectsAt(spec, 'ephemeralContainers').entries()) {
    const target = textAt(item, 'targetContainerName');
    if (target === '' || targets.has(target)) continue;
    at.field('ephemeralContainers').index(index).field('targetContainerName').notFound(target);
  }
};

function uniqueNames(list: readonly JsonObject[], at: Place, seen: Set<string>): void {
  for (const [index, item] of list.entries()) {
    const name = textAt(item, 'name');
    if (name !== '' && seen.has(name)) at.index(index).field('name').duplicate(name);
    seen.add(name);
  }
}

function uniqueHostPorts(list: readonly JsonObject[], at: Place): void {
  const seen = new Set<string>();
  for (const [index, item] of list.entries()) {
    for (const [i, port] of objectsAt(item, 'ports').entries()) {
      const { hostPort = 0 } = port;
      if (typeof hostPort !== 'number' || hostPort === 0) continue;
      const key = `${textAt(port, 'protocol')}/${textAt(port, 'hostIP')}/${hostPort}`;
      if (seen.has(key)) at.index(index).field('ports').index(i).field('hostPort').duplicate(key);
      seen.add(key);
    }
  }
}

/** Templates may have whitespace around an image; pods may not. */
export const trimmedImages: ObjectCheck = (spec, at) => {
  for (const name of ['containers', 'initContainers', 'ephemeralContainers']) {
    const list = spec[name];
    for (const [index, item] of (Array.isArray(list) ? list : []).entries()) {
      const image = isJsonObject(item) ? textAt(item, 'image') : '';
      if (image.trim() === image) continue;
      at.field(name).index(index).field('image').invalid(image, 'must not have leading or trailing whitespace');
    }
  }
};
