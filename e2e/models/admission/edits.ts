/** The changes that the model's mutators make, as an author would write them: most push without looking. */
import type { V1Container, V1PodSpec } from '@k8sop/builders/k8s/core/v1';

/** `tag` differs between two releases of a handler, and `id` between two rules. */
export type Edit = (spec: V1PodSpec, tag: number, id: string) => unknown;

export const containersOf = (spec: V1PodSpec): V1Container[] => [...(spec.initContainers ?? []), ...spec.containers];
export const app = (spec: V1PodSpec): V1Container => spec.containers.find(({ name }) => name === 'app') as V1Container;

export const edits: Readonly<Record<string, Edit>> = {
  sidecar: (spec, tag) =>
    spec.containers.push({ name: 'proxy', image: `proxy:${tag}`, env: [{ name: 'MODE', value: 'strict' }] }),
  nativeSidecar: (spec, tag) =>
    (spec.initContainers ??= []).unshift({ name: 'proxy', image: `proxy:${tag}`, restartPolicy: 'Always' }),
  sidecarWithMount: (spec) => {
    (spec.volumes ??= []).push({ name: 'logs', emptyDir: { sizeLimit: '1024Mi' } });
    spec.containers.unshift({
      name: 'shipper',
      image: 'shipper:1',
      ports: [{ containerPort: 2020 }],
      resources: { limits: { cpu: '0.1' } },
      volumeMounts: [{ name: 'logs', mountPath: '/logs', readOnly: false }],
    });
  },
  editedSidecar: (spec, tag, id) => {
    spec.containers = [{ name: id, image: 'agent:0' }, ...spec.containers.map((container) => ({ ...container }))];
    for (const container of spec.containers.filter(({ name }) => name === id)) container.image = `agent:${tag}`;
  },
  mount: (spec, tag) => {
    (spec.volumes ??= []).push({ name: `trust-${tag}`, configMap: { name: 'trust' } });
    (app(spec).volumeMounts ??= []).push({ name: `trust-${tag}`, mountPath: '/trust' });
  },
  port: (spec) => (app(spec).ports ??= []).push({ containerPort: 9090 }),
  udpPort: (spec) => (app(spec).ports ??= []).push({ containerPort: 9090, protocol: 'UDP' }),
  namedPort: (spec, tag) => (app(spec).ports ??= []).push({ name: 'admin', containerPort: 7000 + tag }),
  variable: (spec, tag) => (app(spec).env ??= []).push({ name: 'LEVEL', value: `v${tag}` }),
  emptyVariable: (spec) => (app(spec).env ??= []).push({ name: 'LEVEL', value: '' }),
  references: (spec) =>
    (app(spec).env ??= []).push(
      { name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
      { name: 'CORES', valueFrom: { resourceFieldRef: { resource: 'limits.cpu' } } },
      { name: 'MEGABYTES', valueFrom: { resourceFieldRef: { resource: 'limits.memory', divisor: '1024Ki' } } },
    ),
  prependedReference: (spec) =>
    (app(spec).env ??= []).unshift({ name: 'LEVEL', value: 'info' }, { name: 'FLAGS', value: '--log=$(LEVEL)' }),
  otherVolume: (spec) => (spec.volumes ??= []).push({ name: 'logs', configMap: { name: 'logs' } }),
  equalizedItems: (spec) => app(spec).envFrom?.map((source) => (source.prefix ??= 'APP_')),
  quantity: (spec) => (((app(spec).resources ??= {}).requests ??= {})['cpu'] = '0.5'),
  toleration: (spec) =>
    (spec.tolerations ??= []).push({ key: 'spot', operator: 'Exists', value: '', effect: 'NoExecute' }),
  shortToleration: (spec) =>
    (spec.tolerations ??= []).push({ key: 'spot', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 0 }),
};
