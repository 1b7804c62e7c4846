/** Defaults of pods, pod templates, containers, probes and volumes. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, textAt } from '../../../store/read-member.ts';
import { changeAt, changeEach, changeObject, type DefaultsByKind, fill } from '../fill.ts';
import { roundResources } from '../resource-lists.ts';
import { isHugePages } from '../resource-names.ts';
import { containerTotals, isPodResource, toJson } from './pod-totals.ts';
import { pullPolicy } from './pull-policy.ts';

const defaultFileMode = 0o644;

/** Defaults of every PodSpec, also inside templates. */
function defaultPodSpec(spec: JsonObject): JsonObject {
  let out = fill(spec, {
    restartPolicy: 'Always',
    terminationGracePeriodSeconds: 30,
    dnsPolicy: 'ClusterFirst',
    securityContext: {},
    schedulerName: 'default-scheduler',
  });
  out = mirrorServiceAccount(out);
  for (const list of ['containers', 'initContainers', 'ephemeralContainers']) {
    out = changeEach(out, list, defaultContainer);
  }
  return changeEach(out, 'volumes', defaultVolume);
}

/** The defaults of a Pod, beyond those of every PodSpec. */
function defaultPod(pod: JsonObject): JsonObject {
  return changeObject(changeObject(pod, 'status', matchAddresses), 'spec', (spec) => {
    let out = fill(defaultPodSpec(spec), { enableServiceLinks: true });
    for (const list of ['containers', 'initContainers']) {
      out = changeEach(out, list, requestsFromLimits);
      if (spec['hostNetwork'] === true) out = changeEach(out, list, withHostPorts);
    }
    return changeObject(out, 'resources', (resources) => defaultPodResources(resources, out));
  });
}

/** Older clients know only `podIP`, so it wins if `podIPs` differs. */
function matchAddresses(status: JsonObject): JsonObject {
  const first = textAt(status, 'podIP');
  const all = Array.isArray(status['podIPs']) ? status['podIPs'] : [];
  const listed = textAt(objectAt({ all: all[0] ?? null }, 'all'), 'ip');
  if (first === '') return listed === '' ? status : { ...status, podIP: listed };
  return listed === first ? status : { ...status, podIPs: [{ ip: first }] };
}

/** The deprecated `serviceAccount` mirrors `serviceAccountName`. */
function mirrorServiceAccount(spec: JsonObject): JsonObject {
  const name = textAt(spec, 'serviceAccountName') || textAt(spec, 'serviceAccount');
  return name === '' ? spec : { ...spec, serviceAccountName: name, serviceAccount: name };
}

/** With `hostNetwork`, `hostPort` defaults to `containerPort`. */
function withHostPorts(container: JsonObject): JsonObject {
  return changeEach(container, 'ports', (port) => fill(port, { hostPort: port['containerPort'] ?? 0 }));
}

function defaultContainer(container: JsonObject): JsonObject {
  let out = fill(container, {
    terminationMessagePath: '/dev/termination-log',
    terminationMessagePolicy: 'File',
    imagePullPolicy: pullPolicy(textAt(container, 'image')),
  });
  out = changeEach(out, 'ports', (port) => fill(port, { protocol: 'TCP' }));
  out = changeEach(out, 'env', (variable) =>
    changeObject(variable, 'valueFrom', (source) =>
      changeObject(source, 'fieldRef', (reference) => fill(reference, { apiVersion: 'v1' })),
    ),
  );
  for (const probe of ['livenessProbe', 'readinessProbe', 'startupProbe']) out = changeObject(out, probe, defaultProbe);
  out = roundResources(out);
  out = changeObject(out, 'lifecycle', (lifecycle) =>
    ['postStart', 'preStop'].reduce((hooks, name) => changeObject(hooks, name, defaultHandler), lifecycle),
  );
  return withoutDisabledFields(out);
}

/** Kubernetes 1.36 drops the fields of features that are off by default, without a warning. */
function withoutDisabledFields(container: JsonObject): JsonObject {
  if (objectAt(container, 'lifecycle')['stopSignal'] === undefined) return container;
  const { lifecycle, ...rest } = container;
  const { stopSignal: _disabled, ...hooks } = lifecycle as JsonObject;
  return Object.keys(hooks).length === 0 ? rest : { ...rest, lifecycle: hooks };
}

function defaultProbe(probe: JsonObject): JsonObject {
  const counts = { timeoutSeconds: 1, periodSeconds: 10, successThreshold: 1, failureThreshold: 3 };
  const zeros = Object.fromEntries(Object.entries(counts).filter(([name]) => (probe[name] ?? 0) === 0));
  const filled = Object.keys(zeros).length === 0 ? probe : { ...probe, ...zeros };
  return changeObject(defaultHandler(filled), 'grpc', (grpc) =>
    typeof grpc['service'] === 'string' ? grpc : { ...grpc, service: '' },
  );
}

function defaultHandler(handler: JsonObject): JsonObject {
  return changeObject(handler, 'httpGet', (get) => fill(get, { path: '/', scheme: 'HTTP' }));
}

function requestsFromLimits(container: JsonObject): JsonObject {
  const limits = objectAt(container, 'resources', 'limits');
  if (Object.keys(limits).length === 0) return container;
  return changeObject(container, 'resources', (resources) => {
    const requests = fill(objectAt(resources, 'requests'), limits);
    return requests === resources['requests'] ? resources : { ...resources, requests };
  });
}

/**
 * Pod-level requests default to the sum of the containers' requests, or else to the pod's limits. Huge pages can't be
 * overcommitted, so their limits default to the sum of the containers'.
 */
function defaultPodResources(resources: JsonObject, spec: JsonObject): JsonObject {
  const [limits, requests] = [objectAt(resources, 'limits'), objectAt(resources, 'requests')];
  if (Object.keys(limits).length + Object.keys(requests).length === 0) return resources;
  const pick = (amounts: JsonObject, isWanted: (name: string) => boolean): JsonObject =>
    Object.fromEntries(Object.entries(amounts).filter(([name]) => isWanted(name)));
  const pages = pick(
    toJson(containerTotals(spec, 'limits')),
    (name) => isHugePages(name) && requests[name] === undefined,
  );
  const allLimits = fill(limits, pages);
  if (Object.keys(allLimits).length === 0) return resources;
  const asked = pick(toJson(containerTotals(spec, 'requests')), (name) => name === 'cpu' || name === 'memory');
  const allRequests = fill(requests, { ...pick(allLimits, isPodResource), ...asked });
  const isSame = allLimits === resources['limits'] && allRequests === resources['requests'];
  return isSame ? resources : { ...resources, limits: allLimits, requests: allRequests };
}

function defaultVolume(volume: JsonObject): JsonObject {
  const sources = Object.keys(volume).filter((name) => name !== 'name');
  let out = sources.length === 0 ? { ...volume, emptyDir: {} } : volume;
  for (const source of ['secret', 'configMap', 'downwardAPI', 'projected']) {
    out = changeObject(out, source, (data) => fill(data, { defaultMode: defaultFileMode }));
  }
  out = changeObject(out, 'downwardAPI', defaultFieldReferences);
  out = changeObject(out, 'projected', (projected) => changeEach(projected, 'sources', defaultProjection));
  return changeObject(defaultDisk(out), 'ephemeral', (ephemeral) =>
    changeObject(ephemeral, 'volumeClaimTemplate', (template) =>
      changeObject(template, 'spec', (spec) => fill(roundResources(spec), { volumeMode: 'Filesystem' })),
    ),
  );
}

/** Sources that pods and persistent volumes have in common. */
export function defaultDisk(volume: JsonObject): JsonObject {
  const disks: Readonly<Record<string, JsonObject>> = {
    iscsi: { iscsiInterface: 'default' },
    rbd: { pool: 'rbd', user: 'admin', keyring: '/etc/ceph/keyring' },
    azureDisk: { cachingMode: 'ReadWrite', kind: 'Shared', fsType: 'ext4', readOnly: false },
    scaleIO: { storageMode: 'ThinProvisioned', fsType: 'xfs' },
  };
  const typed = changeObject(volume, 'hostPath', (path) =>
    typeof path['type'] === 'string' ? path : { ...path, type: '' },
  );
  return Object.entries(disks).reduce(
    (out, [name, defaults]) => changeObject(out, name, (disk) => fill(disk, defaults)),
    typed,
  );
}

function defaultProjection(source: JsonObject): JsonObject {
  const out = changeObject(source, 'serviceAccountToken', (token) => fill(token, { expirationSeconds: 3600 }));
  return changeObject(out, 'downwardAPI', defaultFieldReferences);
}

function defaultFieldReferences(files: JsonObject): JsonObject {
  return changeEach(files, 'items', (item) =>
    changeObject(item, 'fieldRef', (reference) => fill(reference, { apiVersion: 'v1' })),
  );
}

/** Fills the pod template at `spec.template`. */
export function defaultTemplate(spec: JsonObject): JsonObject {
  return changeObject(spec, 'template', (template) => changeObject(template, 'spec', defaultPodSpec));
}

export const podDefaults: DefaultsByKind = {
  Pod: defaultPod,
  PodTemplate: (object) => changeAt(object, ['template', 'spec'], defaultPodSpec),
};
