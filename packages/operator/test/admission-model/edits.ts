/** The changes that the model's mutators make, as an author would write them: most push without looking. */
import type { V1Container, V1PodSpec } from '@k8sop/builders/k8s/core/v1';

export interface Edit {
  /** `tag` differs between two releases of a handler, and `id` between two rules. */
  readonly apply: (spec: V1PodSpec, tag: number, id: string) => unknown;
  /** Whether the pod has the change, in the form that the API server gives it. */
  readonly isIn: (spec: V1PodSpec, tag: number, id: string) => boolean | undefined;
}

export const containersOf = (spec: V1PodSpec): V1Container[] => [...(spec.initContainers ?? []), ...spec.containers];
const named = (spec: V1PodSpec, wanted: string): V1Container | undefined =>
  containersOf(spec).find(({ name }) => name === wanted);
const app = (spec: V1PodSpec): V1Container => named(spec, 'app') as V1Container;
const hasVariable = (spec: V1PodSpec, wanted: string, wantedValue?: string) =>
  app(spec).env?.some(({ name, value }) => name === wanted && value === wantedValue);
const hasContainer = (name: string) => (spec: V1PodSpec) => named(spec, name) !== undefined;

export const edits: Readonly<Record<string, Edit>> = {
  sidecar: {
    apply: (spec, tag) =>
      spec.containers.push({ name: 'proxy', image: `proxy:${tag}`, env: [{ name: 'MODE', value: 'strict' }] }),
    isIn: hasContainer('proxy'),
  },
  nativeSidecar: {
    apply: (spec, tag) =>
      (spec.initContainers ??= []).unshift({ name: 'proxy', image: `proxy:${tag}`, restartPolicy: 'Always' }),
    isIn: hasContainer('proxy'),
  },
  sidecarWithMount: {
    apply: (spec) => {
      (spec.volumes ??= []).push({ name: 'logs', emptyDir: { sizeLimit: '1024Mi' } });
      spec.containers.unshift({
        name: 'shipper',
        image: 'shipper:1',
        ports: [{ containerPort: 2020 }],
        resources: { limits: { cpu: '0.1' } },
        volumeMounts: [{ name: 'logs', mountPath: '/logs', readOnly: false }],
      });
    },
    isIn: (spec) => named(spec, 'shipper')?.volumeMounts?.some(({ name }) => name === 'logs'),
  },
  editedSidecar: {
    apply: (spec, tag, id) => {
      spec.containers = [{ name: id, image: 'agent:0' }, ...spec.containers.map((container) => ({ ...container }))];
      for (const container of spec.containers.filter(({ name }) => name === id)) container.image = `agent:${tag}`;
    },
    isIn: (spec, tag, id) => named(spec, id)?.image === `agent:${tag}`,
  },
  mount: {
    apply: (spec, tag) => {
      (spec.volumes ??= []).push({ name: `trust-${tag}`, configMap: { name: 'trust' } });
      (app(spec).volumeMounts ??= []).push({ name: `trust-${tag}`, mountPath: '/trust' });
    },
    isIn: (spec) => app(spec).volumeMounts?.some(({ mountPath }) => mountPath === '/trust'),
  },
  port: {
    apply: (spec) => (app(spec).ports ??= []).push({ containerPort: 9090 }),
    isIn: (spec) =>
      app(spec).ports?.some(({ containerPort, protocol }) => containerPort === 9090 && protocol === 'TCP'),
  },
  udpPort: {
    apply: (spec) => (app(spec).ports ??= []).push({ containerPort: 9090, protocol: 'UDP' }),
    isIn: (spec) => app(spec).ports?.some(({ protocol }) => protocol === 'UDP'),
  },
  namedPort: {
    apply: (spec, tag) => (app(spec).ports ??= []).push({ name: 'admin', containerPort: 7000 + tag }),
    isIn: (spec) => app(spec).ports?.some(({ name }) => name === 'admin'),
  },
  variable: {
    apply: (spec, tag) => (app(spec).env ??= []).push({ name: 'LEVEL', value: `v${tag}` }),
    isIn: (spec, tag) => hasVariable(spec, 'LEVEL', `v${tag}`),
  },
  emptyVariable: {
    apply: (spec) => (app(spec).env ??= []).push({ name: 'LEVEL', value: '' }),
    isIn: (spec) => hasVariable(spec, 'LEVEL'),
  },
  references: {
    apply: (spec) =>
      (app(spec).env ??= []).push(
        { name: 'NODE', valueFrom: { fieldRef: { fieldPath: 'spec.nodeName' } } },
        { name: 'CORES', valueFrom: { resourceFieldRef: { resource: 'limits.cpu' } } },
        { name: 'MEGABYTES', valueFrom: { resourceFieldRef: { resource: 'limits.memory', divisor: '1024Ki' } } },
      ),
    isIn: (spec) => ['NODE', 'CORES', 'MEGABYTES'].every((name) => hasVariable(spec, name)),
  },
  equalizedItems: {
    apply: (spec) => app(spec).envFrom?.map((source) => (source.prefix ??= 'APP_')),
    isIn: (spec) => app(spec).envFrom?.filter(({ prefix }) => prefix === 'APP_').length === 2,
  },
  quantity: {
    apply: (spec) => (((app(spec).resources ??= {}).requests ??= {})['cpu'] = '0.5'),
    isIn: (spec) => app(spec).resources?.requests?.['cpu'] === '500m',
  },
  toleration: {
    apply: (spec) =>
      (spec.tolerations ??= []).push({ key: 'spot', operator: 'Exists', value: '', effect: 'NoExecute' }),
    isIn: (spec) => spec.tolerations?.some((one) => one.key === 'spot' && one.tolerationSeconds === undefined),
  },
  shortToleration: {
    apply: (spec) =>
      (spec.tolerations ??= []).push({ key: 'spot', operator: 'Exists', effect: 'NoExecute', tolerationSeconds: 0 }),
    isIn: (spec) => spec.tolerations?.some(({ tolerationSeconds }) => tolerationSeconds === 0),
  },
};
