/** core/v1 PodSpec and PodTemplateSpec. */
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textOf } from '../../../store/read-member.ts';
import {
  absent,
  between,
  type Check,
  each,
  fields,
  isEmpty,
  type ObjectCheck,
  oneOf,
  repeated,
  required,
  unlessEmpty,
} from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import { address, annotations, label, labels, named, qualified, subdomain } from '../../rules/text-checks.ts';
import { dns1123Subdomain } from '../../name-rules.ts';
import { containers } from './container-rules.ts';
import { podFacts } from './pod-facts.ts';
import { containersFitPod, overhead, podLevelResources } from './resource-rules.ts';
import { affinity, spreadConstraints, tolerations } from './scheduling-rules.ts';
import { hostNamespaces, operatingSystem, podSecurityContext } from './security-context-rules.ts';
import { volumes } from './volume-rules.ts';

export const preemptionPolicy: Check = required(oneOf('PreemptLowerPriority', 'Never'));

/** core/v1 PodResourceClaim */
const resourceClaim: Check = fields(
  { name: required(label), resourceClaimName: subdomain, resourceClaimTemplateName: subdomain },
  (claim, at) => {
    const count = ['resourceClaimName', 'resourceClaimTemplateName'].filter((name) => claim[name] !== undefined).length;
    if (count === 2) {
      at.invalid(claim, 'at most one of `resourceClaimName` or `resourceClaimTemplateName` may be specified');
    } else if (count === 0) {
      at.invalid(claim, 'must specify one of: `resourceClaimName`, `resourceClaimTemplateName`');
    }
  },
);

const searchDomain: Check = named((text) => {
  const name = text.replace(/\.$/, '').replaceAll('_', 'a');
  return text === '.' ? [] : dns1123Subdomain(name);
});

/** core/v1 PodDNSConfig; the limits are those of the C library's resolver. */
const dns: ObjectCheck = (spec, at) => {
  const config = spec['dnsConfig'];
  const place = at.field('dnsConfig');
  if (spec['dnsPolicy'] === 'None') {
    if (config === undefined) {
      place.required('must provide `dnsConfig` when `dnsPolicy` is None');
      return;
    }
    if (isEmpty(objectAt(spec, 'dnsConfig')['nameservers'])) {
      place.field('nameservers').required('must provide at least one DNS nameserver when `dnsPolicy` is None');
      return;
    }
  }
  if (!isJsonObject(config)) return;
  const { nameservers, searches } = config;
  if (Array.isArray(nameservers) && nameservers.length > 3) {
    place.field('nameservers').invalid(nameservers, 'must not have more than 3 nameservers');
  }
  each(address)(nameservers, place.field('nameservers'));
  if (Array.isArray(searches) && searches.length > 32) {
    place.field('searches').invalid(searches, 'must not have more than 32 search paths');
  }
  if (Array.isArray(searches) && searches.map(textOf).join(' ').length > 2048) {
    const detail = 'must not have more than 2048 characters (including spaces) in the search list';
    place.field('searches').invalid(searches, detail);
  }
  each(searchDomain)(searches, place.field('searches'));
  for (const [index, option] of objectsAt(config, 'options').entries()) {
    if (textAt(option, 'name') === '') place.field('options').index(index).required('must not be empty');
  }
};

const schedulingGates: ObjectCheck = (spec, at) => {
  const names = objectsAt(spec, 'schedulingGates').map((gate) => textAt(gate, 'name'));
  const isRepeated = repeated(names);
  for (const [index, name] of names.entries()) {
    const place = at.field('schedulingGates').index(index);
    qualified(name, place);
    if (isRepeated[index]) place.duplicate(name);
  }
};

/** With `hostNetwork`, `hostPort` must equal `containerPort`; templates may omit it. */
const hostNetworkPorts: ObjectCheck = (spec, at) => {
  if (spec['hostNetwork'] !== true) return;
  for (const [index, container] of objectsAt(spec, 'containers').entries()) {
    for (const [i, { hostPort = 0, containerPort }] of objectsAt(container, 'ports').entries()) {
      if (hostPort === 0 || hostPort === containerPort) continue;
      const place = at.field('containers').index(index).field('ports').index(i).field('hostPort');
      place.invalid(hostPort, 'must match `containerPort` when `hostNetwork` is true');
    }
  }
};

const common = fields(
  {
    terminationGracePeriodSeconds: (value, at) => (value === undefined ? at.required() : undefined),
    volumes,
    resourceClaims: each(resourceClaim),
    resources: podLevelResources,
    restartPolicy: required(oneOf('Always', 'OnFailure', 'Never')),
    dnsPolicy: required(oneOf('ClusterFirstWithHostNet', 'ClusterFirst', 'Default', 'None')),
    nodeSelector: labels,
    securityContext: podSecurityContext,
    affinity,
    readinessGates: each(fields({ conditionType: (value, at) => qualified(value ?? '', at) })),
    serviceAccountName: unlessEmpty(subdomain),
    nodeName: unlessEmpty(subdomain),
    activeDeadlineSeconds: between(1, 2 ** 31 - 1),
    hostname: unlessEmpty(label),
    subdomain: unlessEmpty(label),
    tolerations,
    hostAliases: each(fields({ ip: (value, at) => address(value ?? '', at), hostnames: each(subdomain) })),
    priorityClassName: unlessEmpty(subdomain),
    runtimeClassName: subdomain,
    preemptionPolicy: (value, at) => (value === undefined ? undefined : preemptionPolicy(value, at)),
    overhead,
  },
  spreadConstraints,
  schedulingGates,
  dns,
  hostNetworkPorts,
  hostNamespaces,
  operatingSystem,
);

/** `claims` are the names of a StatefulSet's claim templates. */
export function checkPodSpec(spec: JsonObject, at: Place, claims: readonly string[] = []): void {
  common(spec, at);
  containers(spec, at.knowing(podFacts(spec, claims)));
  if (spec['resources'] !== undefined) containersFitPod(spec, at);
}

/** Metadata of templates is reported as if its fields were the template's own. */
const templateMetadata = fields({ labels, annotations });

export function checkTemplate(template: JsonObject, at: Place, claims: readonly string[] = []): void {
  templateMetadata(objectAt(template, 'metadata'), at);
  const spec = objectAt(template, 'spec');
  checkPodSpec(spec, at.field('spec'), claims);
  absent('ephemeral containers not allowed in pod template')(
    spec['ephemeralContainers'],
    at.field('spec.ephemeralContainers'),
  );
}

/** core/v1 PodTemplateSpec */
export const podTemplate: Check = (template, at) => checkTemplate(isJsonObject(template) ? template : {}, at);
