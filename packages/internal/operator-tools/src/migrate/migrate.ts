/**
 * Prepares the removal of old versions, and cleans up after a rollback: rewrites every object in the storage version, checks the owner
 * references of children, and then shortens the CRD's `status.storedVersions`. Idempotent.
 */
import type { CustomResourceDefinition } from '@k8sop/builders/crd';
import { CustomResourceDefinition as Crd } from '@k8sop/builders/kinds';
import { partsOf } from '@k8sop/operator-core';
import {
  type AnyKind,
  type ClusterAuth,
  HttpKubeClient,
  type KubeClient,
  type KubeConfigLike,
  openClusterAuth,
  RuntimeError,
} from '@k8sop/runtime';
import { clusterEnvironmentOf, type ControllerSpec, type DefinedKind, definedKinds } from '@k8sop/runtime/internal';
import { Converter } from '@k8sop/webhooks/tools';
import { migrationManager } from './migrate-object.ts';
import { keyOf, pagesOf } from './object-pages.ts';
import { rewriteAll, setCheckpoint } from './rewrite-all.ts';
import { unconvertedFields } from './unconverted-fields.ts';

/** The cluster and the output of a migration. Only for k8sop's own packages. */
export interface MigrateOptions {
  /** Path of a kubeconfig, or a `KubeConfig` of `@kubernetes/client-node`. @default `KUBECONFIG`, else `~/.kube/config` */
  readonly kubeconfig?: string | KubeConfigLike | undefined;
  /** The cluster, in place of `kubeconfig`. */
  readonly auth?: ClusterAuth;
  /** Receives one line of progress per page of objects. */
  readonly print: (line: string) => void;
  readonly signal: AbortSignal;
  /** Objects per page and checkpoint. @default 250 */
  readonly pageSize?: number;
}

interface Run extends Omit<MigrateOptions, 'kubeconfig'> {
  readonly client: KubeClient;
}

interface OldReference {
  readonly apiVersion: string;
  readonly problem: string;
}

type InstalledCrd = CustomResourceDefinition & { readonly status?: { readonly storedVersions?: readonly string[] } };

/** Migrates every kind whose CRD `operator` installs. @throws RuntimeError `MIGRATION_BLOCKED`, `KUBECONFIG_INVALID`; StatusError */
export async function migrate(operator: object, options: MigrateOptions): Promise<void> {
  const specs = partsOf(operator).controllers.map(({ spec }) => spec);
  const kinds = definedKinds(specs);
  if (kinds.length === 0)
    throw blocked(
      'the operator installs no CRD; define the kind with customResource(), or with k8sop-manifests types --own',
    );
  const cluster = clusterEnvironmentOf(process.env);
  const { kubeconfig } = options;
  const auth =
    options.auth ??
    (await openClusterAuth(kubeconfig === undefined ? cluster : { kubeconfig, proxies: cluster.proxies }));
  await using client = new HttpKubeClient({ auth, userAgent: migrationManager });
  for (const kind of kinds) await migrateKind(kind, specs, { ...options, client });
}

async function migrateKind(kind: DefinedKind, specs: readonly ControllerSpec[], run: Run): Promise<void> {
  const { client, print, signal } = run;
  const converter = new Converter(kind);
  const { name = '' } = converter.crd.metadata;
  const read = async (): Promise<InstalledCrd> => {
    const crd = (await client.get(Crd, { name }, { signal })) as InstalledCrd | undefined;
    if (crd === undefined) throw blocked(`the CRD ${name} is not installed; check the kubeconfig's context`);
    return crd;
  };
  // The installed CRD decides, so that this also cleans up after a rollback.
  const installed = await read();
  if (versionsOf(installed) !== versionsOf(converter.crd)) {
    print(
      `${name}: migrating to the cluster's ${versionsOf(installed)}; this release has ${versionsOf(converter.crd)}`,
    );
  }
  const lost = unconvertedFields(installed, installed.status?.storedVersions ?? []);
  if (lost.length > 0) {
    const fix = 'deploy a release with up and down, or remove the fields from the old version to discard them';
    throw blocked(`${name} has no conversion, so a migration would destroy fields; ${fix}:${listed(lost)}`);
  }
  const { group, versions } = installed.spec;
  const stored = versions.find(({ storage }) => storage)?.name ?? '';
  const served = new Set(versions.filter((version) => version.served).map((version) => `${group}/${version.name}`));
  if (!served.has(`${group}/${stored}`))
    throw blocked(`${name} stores ${stored}, which is not served; move storage: true to a served version, and deploy`);

  const storedKind = { ...kind, apiVersion: `${group}/${stored}` };
  const problems = await rewriteAll(installed, { ...run, kind: storedKind, converter, served });
  const children = specs
    .filter((spec) => spec.kind === kind)
    .flatMap(({ owns, namespaces }) => owns.map((owned) => ({ kind: owned.kind, namespaces })));
  const old = versions.filter((other) => other.name !== stored && `${group}/${other.name}` !== kind.apiVersion);
  const current = new Set([storedKind.apiVersion, kind.apiVersion].filter((apiVersion) => served.has(apiVersion)));
  const references: OldReference[] = [];
  for (const child of children) references.push(...(await oldReferences(child, storedKind, current, run)));
  problems.push(...references.filter(({ apiVersion }) => !served.has(apiVersion)).map(({ problem }) => problem));
  if (problems.length > 0) {
    throw blocked(
      `${name} is not migrated; fix these objects (${problems.length}), then run it again:${listed(problems)}`,
    );
  }

  const { metadata, status } = await read();
  if (metadata.generation !== installed.metadata.generation)
    throw blocked(`the CRD ${name} changed meanwhile; run it again`);
  if (status?.storedVersions?.join() !== stored) {
    const patch = { metadata: { resourceVersion: metadata.resourceVersion }, status: { storedVersions: [stored] } };
    await client.mergePatch(Crd, { name }, patch, { subresource: 'status', signal });
  }
  await setCheckpoint(name, undefined, run);
  print(`${name}: every object is stored as ${stored}`);
  for (const version of old) {
    const blocking = references.filter(({ apiVersion }) => apiVersion === `${group}/${version.name}`);
    print(`${name}: ${version.name} ${nextStep(version.served, blocking)}`);
  }
}

function nextStep(isServed: boolean, references: readonly OldReference[]): string {
  if (!isServed) return 'can be removed now';
  if (references.length === 0) return 'is still served; to remove it, set served: false, deploy, and migrate again';
  const list = listed(references.map(({ problem }) => problem));
  return `is still served; fix these children (${references.length}) before you set served: false, or the garbage collector may delete them:${list}`;
}

function listed(problems: readonly string[]): string {
  return problems.map((problem) => `\n  ${problem}`).join('');
}

/**
 * Finds children whose owner reference has none of the `current` versions. Once a version is not served, the garbage collector takes the
 * 404 for a deleted owner until it refreshes its discovery. From then on it never deletes such a child.
 */
async function oldReferences(
  { kind, namespaces }: { readonly kind: AnyKind; readonly namespaces: readonly string[] },
  owner: AnyKind,
  current: ReadonlySet<string>,
  run: Run,
): Promise<readonly OldReference[]> {
  if (!(await run.client.serves(kind, run))) return [];
  const [group] = owner.apiVersion.split('/');
  const references: OldReference[] = [];
  for (const scope of kind.namespaced && namespaces.length > 0
    ? namespaces.map((namespace) => ({ namespace }))
    : [{}]) {
    for await (const page of pagesOf(kind, { ...scope, metadataOnly: true }, run)) {
      for (const child of page) {
        const stale = child.metadata.ownerReferences?.find(
          ({ apiVersion, kind: name }) =>
            name === owner.kind && apiVersion.startsWith(`${group}/`) && !current.has(apiVersion),
        );
        if (stale === undefined) continue;
        const fix = `let the operator reconcile ${stale.name}, change the reference to ${owner.apiVersion}, or delete the child if its data may be lost`;
        const problem = `${kind.kind} ${keyOf(child)}: its owner reference has ${stale.apiVersion}; ${fix}`;
        references.push({ apiVersion: stale.apiVersion, problem });
      }
    }
  }
  return references;
}

/** Such as `v1 (not served), v2 (stored)`. */
function versionsOf({ spec }: CustomResourceDefinition): string {
  return spec.versions
    .map(({ name, served, storage }) => `${name}${storage ? ' (stored)' : ''}${served ? '' : ' (not served)'}`)
    .sort()
    .join(', ');
}

function blocked(message: string): RuntimeError {
  return new RuntimeError('MIGRATION_BLOCKED', message);
}
