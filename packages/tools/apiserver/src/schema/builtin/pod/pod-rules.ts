/** core/v1 Pod and PodTemplate. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { isJsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import { type Change, changes, immutable } from '../../rules/change-checks.ts';
import { type Check, each, fields, type ObjectCheck, repeated, unlessEmpty, withSpec } from '../../rules/checks.ts';
import type { KindRules, RulesByKind } from '../../rules/kind-rules.ts';
import { address, qualified, subdomain } from '../../rules/text-checks.ts';
import { qualityOfService } from '../new-object.ts';
import { trimmedImages } from './container-rules.ts';
import { shouldRestart } from './pod-facts.ts';
import { checkPodSpec, podTemplate } from './pod-spec-rules.ts';
import { podChange } from './pod-update-rules.ts';

/** A projected token needs a `serviceAccountName`. */
const tokensNeedAccount: ObjectCheck = (spec, at) => {
  if (textAt(spec, 'serviceAccountName') !== '') return;
  for (const [index, volume] of objectsAt(spec, 'volumes').entries()) {
    for (const [i, source] of objectsAt(objectAt(volume, 'projected'), 'sources').entries()) {
      if (source['serviceAccountToken'] === undefined) continue;
      const place = at.field('volumes').index(index).field('projected.sources').index(i);
      place.field('serviceAccountToken').forbidden('must not be specified when serviceAccountName is not set');
    }
  }
};

/** With `hostNetwork`, defaulting has already set each `hostPort`. */
const spec: Check = (value, at) => {
  const given = isJsonObject(value) ? value : {};
  checkPodSpec(given, at);
  tokensNeedAccount(given, at);
  trimmedImages(given, at);
};

const newSpec: Check = fields({}, (given, at) => {
  if (objectsAt(given, 'ephemeralContainers').length > 0) {
    at.field('ephemeralContainers').forbidden('cannot be set on create');
  }
  if (textAt(given, 'nodeName') !== '' && objectsAt(given, 'schedulingGates').length > 0) {
    at.field('nodeName').forbidden('cannot be set until all schedulingGates have been cleared');
  }
});

// --- status -------------------------------------------------------------------------------------------------------

/** Up to one address of each family. */
const dualStackAddresses: Check = (list, at) => {
  const addresses = (Array.isArray(list) ? list : []).map((item) => (isJsonObject(item) ? textAt(item, 'ip') : ''));
  each(address)(addresses, at);
  const families = new Set(addresses.map((ip) => ip.includes(':')));
  if (addresses.length > 1 && families.size < addresses.length) {
    at.invalid(list, 'may specify no more than one IP for each IP family');
  }
  for (const [index, isRepeated] of repeated(addresses).entries()) {
    if (isRepeated) at.index(index).duplicate({ IP: addresses[index] ?? '' });
  }
};

const status: Check = fields({
  podIPs: dualStackAddresses,
  hostIPs: dualStackAddresses,
  nominatedNodeName: unlessEmpty(subdomain),
  conditions: each(fields({ type: (value, at) => qualified(value ?? '', at) })),
});

/** Terminated containers stay terminated, unless they are restarted. */
function staysTerminated(name: string): Change {
  return (now, before, at) => {
    for (const [index, old] of objectsAt(objectAt(before, 'status'), name).entries()) {
      const { terminated } = objectAt(old, 'state');
      if (!isJsonObject(terminated)) continue;
      if (shouldRestart(objectAt(before, 'spec'), textAt(old, 'name'), Number(terminated['exitCode'] ?? 0))) continue;
      const next = objectsAt(objectAt(now, 'status'), name).find((item) => item['name'] === old['name']);
      if (next === undefined || objectAt(next, 'state')['terminated'] !== undefined) continue;
      const place = at.field('status').field(name).index(index).field('state');
      place.forbidden('may not be transitioned to non-terminated state');
    }
  };
}

const statusChange = changes(
  (now, _before, at) => status(now['status'], at.field('status')),
  immutable('status.qosClass'),
  staysTerminated('containerStatuses'),
  staysTerminated('ephemeralContainerStatuses'),
);

/** `pods/ephemeralcontainers`: containers can be added, but not changed or removed. */
const debugChange: Change = (now, before, at) => {
  const list = objectsAt(objectAt(now, 'spec'), 'ephemeralContainers');
  for (const old of objectsAt(objectAt(before, 'spec'), 'ephemeralContainers')) {
    const next = list.find((item) => item['name'] === old['name']);
    const place = at.field('spec.ephemeralContainers');
    const name = JSON.stringify(old['name']);
    if (next === undefined) place.forbidden(`existing ephemeral containers ${name} may not be removed`);
    else if (!sameJson(next, old)) place.forbidden(`existing ephemeral containers ${name} may not be changed`);
  }
};

/** `pods/resize`: kubelets that support resizing report the resources of running containers. */
const resizeChange: Change = (now, before, at) => {
  const place = at.field('spec');
  const quality = qualityOfService(objectAt(now, 'spec'));
  if (quality !== qualityOfService(objectAt(before, 'spec'))) {
    place.invalid(quality, 'Pod QOS Class may not change as a result of resizing');
  }
  const running = objectsAt(objectAt(before, 'status'), 'containerStatuses').find((status) =>
    isJsonObject(objectAt(status, 'state')['running']),
  );
  if (running !== undefined && running['resources'] === undefined) {
    place.forbidden('Pod running on node without support for resize');
  }
};

const pod: KindRules = {
  object: withSpec(spec),
  create: fields({ spec: newSpec }),
  update: podChange,
  debug: debugChange,
  resize: resizeChange,
  status: statusChange,
};

export const podRules: RulesByKind = { Pod: pod, PodTemplate: { object: fields({ template: podTemplate }) } };
