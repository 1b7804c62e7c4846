/** What a rollout has damaged, found by reading and writing the real cluster. It shares no code with the plan. */
import { CustomResourceDefinition, Pod } from '@k8sop/builders/kinds';
import type { KubeObject } from '@k8sop/operator';
import { type AnyKind, isStatusError } from '@k8sop/runtime';
import { apply, type Cluster, denialOf } from './real-cluster.ts';
import { childKinds } from './release.ts';

export interface Damage {
  /** Such as `Deployment shop`. The plan must warn of one of them: the damaged object, or the one that the failure names. */
  readonly objects: readonly string[];
  readonly what: string;
}

export interface State {
  readonly children: ReadonlyMap<string, KubeObject>;
  /** The Site in each served version. */
  readonly sites: readonly KubeObject[];
}

export const siteId = 'Site shop';

export function siteIn(apiVersion: string): AnyKind {
  return { apiVersion, kind: 'Site', plural: 'sites', namespaced: true };
}

export async function readState({ client, signal }: Cluster, namespace: string): Promise<State> {
  const pages = await Promise.all(childKinds.map((kind) => client.listPage(kind, { namespace, signal })));
  const children = pages.flatMap(({ items }) => items);
  const crd = await client.get(CustomResourceDefinition, { name: `sites.${namespace}.example.com` }, { signal });
  const sites = await Promise.all(
    (crd?.spec.versions ?? []).map(({ name }) =>
      client.get(siteIn(`${crd?.spec.group}/${name}`), { namespace, name: 'shop' }, { signal }).catch((error) => {
        if (!isStatusError(error)) throw error;
      }),
    ),
  );
  return {
    children: new Map(children.map((child) => [`${child.kind} ${child.metadata.name}`, child])),
    sites: sites.filter((site) => site !== undefined),
  };
}

/** Scalars by their paths. List items are named by `name`, or else by position. */
function leavesOf(value: unknown, path = ''): (readonly [string, unknown])[] {
  if (typeof value !== 'object' || value === null) return [[path, value]];
  return Object.entries(value).flatMap(([key, member]) =>
    /^\.(status|metadata\.managedFields)$/.test(`${path}.${key}`)
      ? []
      : leavesOf(member, `${path}.${Array.isArray(value) ? (Object(member).name ?? key) : key}`),
  );
}

function templateOf(object: KubeObject | undefined): { readonly metadata: object; readonly spec: object } | undefined {
  const { spec } = Object(object);
  return spec?.template ?? spec?.jobTemplate?.spec.template;
}

export function damageBetween(before: State, after: State): readonly Damage[] {
  const ofChild = (old: KubeObject, now: KubeObject | undefined): string | undefined => {
    if (now === undefined || now.metadata.deletionTimestamp !== undefined) return 'is deleted';
    if (now.metadata.uid !== old.metadata.uid) return 'is replaced';
    if (JSON.stringify(templateOf(now)) !== JSON.stringify(templateOf(old))) return 'has another pod template';
    const kept = new Map(leavesOf(now));
    const lost = leavesOf(old).find(([path]) => !kept.has(path));
    return lost && `lost ${lost[0]}`;
  };
  // Versions name their fields differently, but all values of the Site are distinct.
  const valuesOf = ({ sites }: State): unknown[] => sites.flatMap((site) => Object.values(Object(site).spec ?? {}));
  const lostValues = new Set(valuesOf(before).filter((value) => !valuesOf(after).includes(value)));
  return [
    ...[...before.children].flatMap(([id, old]) => {
      const what = ofChild(old, after.children.get(id));
      return what === undefined ? [] : [{ objects: [id], what }];
    }),
    ...[...lostValues].map((value) => ({ objects: [siteId], what: `lost the value ${String(value)}` })),
  ];
}

/** Tries the writes that come next: the user's edit of the Site, and a pod for each workload that needs new ones. */
export async function failingWrites(
  cluster: Cluster,
  manifest: KubeObject,
  before: State,
  after: State,
): Promise<readonly Damage[]> {
  const { client, signal } = cluster;
  const { namespace = '' } = manifest.metadata;
  const damage: Damage[] = [];
  const attempt = async (id: string, write: () => Promise<unknown>): Promise<void> => {
    const denial = await denialOf(write);
    if (denial === undefined) return;
    const [, type] = /failed calling webhook "(\w+)/.exec(denial) ?? [];
    const configuration = `${type === 'default' ? 'Mutating' : 'Validating'}WebhookConfiguration ${namespace}`;
    damage.push({ objects: type === undefined ? [id] : [id, configuration], what: `cannot be written: ${denial}` });
  };
  // A user whose version is gone continues with the object as it is served now.
  const isServed = after.sites.some(({ apiVersion }) => apiVersion === manifest.apiVersion);
  const { apiVersion, spec } = Object(isServed ? manifest : (after.sites[0] ?? manifest));
  const edited = { ...manifest, apiVersion, spec: { ...spec, note: 'edited' } };
  await attempt(siteId, () => apply(cluster, edited, { kind: siteIn(apiVersion), dryRun: true }));
  for (const [id, child] of after.children) {
    const [old, template] = [before.children.get(id), templateOf(child)];
    const hasGrown = old === undefined || Object(child).spec?.replicas > Object(old).spec?.replicas;
    if (template === undefined || !hasGrown) continue;
    const pod = { apiVersion: 'v1', kind: 'Pod', metadata: { name: 'new', namespace }, spec: template.spec };
    await attempt(id, () => client.create(Pod as AnyKind, pod, { dryRun: true, signal }));
  }
  return damage;
}
