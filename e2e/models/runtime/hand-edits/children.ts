/** The children of a Team, and the edits that a person makes to them by hand. Pure, and shares no code with the runtime. */
import { Deployment, NetworkPolicy, Role, RoleBinding, Service } from '@k8sop/builders/kinds';
import type { AnyKind, UntypedObject } from '@k8sop/runtime';

export const childKinds = { Deployment, Service, Role, RoleBinding, NetworkPolicy } satisfies Record<string, AnyKind>;
export type ChildKind = keyof typeof childKinds;

export interface Wanted {
  readonly value: string;
  /** Otherwise the manifests omit the lists that grant access, and the volume `extra`. */
  readonly isFull: boolean;
  readonly namesPort: boolean;
}

const labels = { app: 'shop' };
const rule = (resource: string) => ({ apiGroups: [''], resources: [resource], verbs: ['get'] });
const subject = (name: string) => ({ apiGroup: 'rbac.authorization.k8s.io', kind: 'User', name });
const allowing = (port: number) => ({ ports: [{ port, protocol: 'TCP' }] });
const podName = { fieldRef: { apiVersion: 'v1', fieldPath: 'metadata.name' } };

/** The manifests, without their type and metadata. */
export function bodiesOf({ value, isFull, namesPort }: Wanted): Readonly<Record<ChildKind, object>> {
  const container = {
    name: 'app',
    image: `shop:${value}`,
    env: [
      { name: 'MODE', value },
      { name: 'POD', valueFrom: podName },
    ],
    ports: [{ name: 'http', containerPort: 8080 }],
    readinessProbe: { httpGet: { path: `/${value}`, port: 8080 } },
    lifecycle: { preStop: { exec: { command: ['drain'] } } },
    volumeMounts: [{ name: 'data', mountPath: '/data' }],
  };
  const volumes = ['data', ...(isFull ? ['extra'] : [])].map((name) => ({ name, emptyDir: {} }));
  const template = { metadata: { labels }, spec: { containers: [container], volumes } };
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'Role', name: 'shop' };
  return {
    Deployment: { spec: { selector: { matchLabels: labels }, template } },
    Service: { spec: { selector: { ...labels, value }, ports: [{ ...(namesPort && { name: 'http' }), port: 80 }] } },
    Role: isFull ? { rules: [rule('pods')] } : {},
    RoleBinding: { roleRef, ...(isFull && { subjects: [subject('ours')] }) },
    NetworkPolicy: {
      spec: {
        podSelector: { matchLabels: labels },
        policyTypes: ['Ingress', 'Egress'],
        ...(isFull && { ingress: [allowing(80)], egress: [allowing(53)] }),
      },
    },
  };
}

/** The entries that grant access, in a manifest or a stored object. */
export function grantsOf({ rules, subjects, spec }: Partial<UntypedObject>): readonly unknown[] {
  return [rules, subjects, spec?.ingress, spec?.egress].map((list) => list ?? []);
}

export interface Edit {
  readonly kind: ChildKind;
  /** Changes a copy of the stored object. */
  change(object: UntypedObject): unknown;
  /** For an addition, which must stay. */
  isThere?(object: UntypedObject): boolean;
  /** A later manifest may be invalid beside this edit. @default false */
  readonly mayBlock?: boolean;
}

const podOf = (object: UntypedObject) => object['spec'].template.spec;
const named = (items: readonly UntypedObject[] | undefined, name: string) =>
  items?.find((item) => item['name'] === name);
const appOf = (object: UntypedObject) => named(podOf(object).containers, 'app') as UntypedObject;
/** Sets fields of `target`, if it is there. `undefined` removes one. */
const set = (target: object | undefined, fields: object): unknown => Object.assign(target ?? {}, fields);
const append = (holder: UntypedObject, list: string, item: object): unknown =>
  set(holder, { [list]: [...(holder[list] ?? []), item] });
const inPod = (change: Edit['change'], more: Partial<Edit> = {}): Edit => ({ kind: 'Deployment', change, ...more });
const addition = (
  kind: ChildKind,
  holderOf: (object: UntypedObject) => UntypedObject,
  list: string,
  item: object,
): Edit => ({
  kind,
  change: (object) =>
    named(holderOf(object)[list], 'added') ?? append(holderOf(object), list, { name: 'added', ...item }),
  isThere: (object) => named(holderOf(object)[list], 'added') !== undefined,
});

export const edits = {
  // The keys of lists
  'renumbers the port of the container': inPod((one) =>
    set(named(appOf(one)['ports'], 'http'), { containerPort: 9090 }),
  ),
  'changes the protocol of that port': inPod((one) => set(named(appOf(one)['ports'], 'http'), { protocol: 'UDP' })),
  'renumbers the port of the Service': {
    kind: 'Service',
    change: (one) => set(one['spec'].ports.find(isOurPort), { port: 81 }),
  },
  'renames a variable': inPod((one) => set(named(appOf(one)['env'], 'MODE'), { name: 'RENAMED' })),
  'moves a mount': inPod((one) => set(named(appOf(one)['volumeMounts'], 'data'), { mountPath: '/moved' })),
  // The members of unions
  'gives a variable a source': inPod((one) =>
    set(named(appOf(one)['env'], 'MODE'), { value: undefined, valueFrom: podName }),
  ),
  'gives a variable a value': inPod((one) =>
    set(named(appOf(one)['env'], 'POD'), { value: 'fixed', valueFrom: undefined }),
  ),
  'gives a variable another source': inPod((one) =>
    set(named(appOf(one)['env'], 'POD'), {
      value: undefined,
      valueFrom: { secretKeyRef: { name: 'theirs', key: 'pod' } },
    }),
  ),
  'changes the source of a volume': inPod((one) =>
    set(named(podOf(one).volumes, 'data'), { emptyDir: undefined, configMap: { name: 'theirs' } }),
  ),
  'changes the action of the probe': inPod((one) =>
    set(appOf(one)['readinessProbe'], { httpGet: undefined, tcpSocket: { port: 8080 } }),
  ),
  'changes the action of the hook': inPod((one) =>
    set(appOf(one)['lifecycle'], { preStop: { httpGet: { port: 8080 } } }),
  ),
  // The lists that a manifest may omit
  'adds a rule': { kind: 'Role', change: (one) => append(one, 'rules', rule('secrets')) },
  'adds a subject': { kind: 'RoleBinding', change: (one) => append(one, 'subjects', subject('theirs')) },
  'allows more ingress': { kind: 'NetworkPolicy', change: (one) => append(one['spec'], 'ingress', allowing(22)) },
  'allows more egress': { kind: 'NetworkPolicy', change: (one) => append(one['spec'], 'egress', allowing(25)) },
  // Other additions
  'adds a variable': addition('Deployment', appOf, 'env', { value: 'theirs' }),
  'adds a port to the container': addition('Deployment', appOf, 'ports', { containerPort: 7070 }),
  'adds a port to the Service': addition('Service', (one) => one['spec'], 'ports', { port: 70 }),
  'adds a volume': addition('Deployment', podOf, 'volumes', { emptyDir: {} }),
  'adds a timeout': inPod((one) => set(appOf(one)['readinessProbe'], { timeoutSeconds: 7 }), {
    isThere: (one) => appOf(one)['readinessProbe'].timeoutSeconds === 7,
  }),
  'mounts the volume that a later manifest drops': inPod(
    (one) => append(appOf(one), 'volumeMounts', { name: 'extra', mountPath: '/extra' }),
    {
      mayBlock: true,
    },
  ),
} satisfies Readonly<Record<string, Edit>>;
export type EditName = keyof typeof edits;

function isOurPort({ name }: { readonly name?: string }): boolean {
  return name !== 'added';
}
