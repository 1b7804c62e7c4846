/** The claims of Raft's volumes outlive their StatefulSet, and a new one uses them whatever its settings are. k8sop deletes none. */
import type { KubeObject } from '@k8sop/builders';
import type { V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import type { V1PersistentVolumeClaim } from '@k8sop/builders/k8s/core/v1';
import { PersistentVolumeClaim, Pod } from '@k8sop/builders/kinds';
import { sameQuantity } from '@k8sop/builders/internal/quantity';
import { type Cluster, ignoring } from './cluster.ts';

type Claim = V1PersistentVolumeClaim & KubeObject;

const claimPrefix = 'data-';

/** Why the workload's pods would wait for volumes of another class than its own, and what to do. */
export async function blockingClaims(workload: KubeObject, cluster: Cluster): Promise<string | undefined> {
  const claims = (await claimsOf(workload, cluster)).filter(
    (claim) => isEmpty(claim) && hasOtherClass(claim, workload),
  );
  if (claims.length === 0) return undefined;
  const problem = `the pods would use unbound claims that lack the storageClass: ${claims.map(describe).join(', ')}`;
  const commands = claims.flatMap((claim) => deleteCommands(claim, cluster));
  return [`${problem}. They hold no data; delete them, and deploy again:`, ...commands].join('\n  ');
}

/** A warning if existing claims have another size or class than the workload asks for. */
export async function differingClaims(workload: KubeObject, cluster: Cluster): Promise<string | undefined> {
  const size = sizeOf(templateOf(workload));
  const differs = (claim: Claim): boolean => hasOtherClass(claim, workload) || !sameQuantity(sizeOf(claim), size);
  const claims = (await claimsOf(workload, cluster)).filter(differs);
  if (claims.length === 0) return undefined;
  const fix = 'to change them, follow "Enlarge the volumes" in node_modules/@k8sop/operator/docs/how-to/run-raft.md';
  return `the pods keep claims that differ from volumeSize or storageClass: ${claims.map(describe).join(', ')}; ${fix}`;
}

/** Lines about the pod's claim, if that has no volume. */
export async function explainClaim({ metadata }: KubeObject, cluster: Cluster): Promise<string> {
  const claim = await claimOfPod(metadata, cluster);
  if (claim === undefined || !isEmpty(claim)) return '';
  const fix =
    'check storageClass in k8sop.config.ts, and deploy again. If the StatefulSet has the right class already, run:';
  return [`\nits claim ${describe(claim)} is unbound; ${fix}`, ...deleteCommands(claim, cluster)].join('\n  ');
}

async function claimsOf(workload: KubeObject, cluster: Cluster): Promise<readonly Claim[]> {
  if (templateOf(workload) === undefined) return [];
  const { metadata } = workload;
  const length = (workload as V1StatefulSet).spec?.replicas ?? 1;
  const names = Array.from({ length }, (_, ordinal) => `${metadata.name}-${ordinal}`);
  const claims = await Promise.all(names.map((name) => claimOfPod({ ...metadata, name }, cluster)));
  return claims.filter((claim) => claim !== undefined);
}

/** Undefined also if the claim is terminating, or the user may not read it. */
async function claimOfPod(
  { name, namespace = '' }: KubeObject['metadata'],
  cluster: Cluster,
): Promise<Claim | undefined> {
  const wanted = PersistentVolumeClaim.manifest(`${claimPrefix}${name}`, { metadata: { namespace } });
  const claim = await cluster.get(wanted).catch(ignoring(403));
  return claim?.metadata.deletionTimestamp === undefined ? claim : undefined;
}

/** A StatefulSet creates a claim together with its pod. */
function deleteCommands(claim: Claim, cluster: Cluster): readonly string[] {
  const { name = '', namespace = '' } = claim.metadata;
  const pod = Pod.manifest(name.slice(claimPrefix.length), { metadata: { namespace } });
  return [cluster.kubectl('delete', claim, '--wait=false'), cluster.kubectl('delete', pod, '--ignore-not-found')];
}

function templateOf(workload: KubeObject): Pick<Claim, 'spec'> | undefined {
  return (workload as V1StatefulSet).spec?.volumeClaimTemplates?.[0];
}

function sizeOf(claim: Pick<Claim, 'spec'> | undefined): string | undefined {
  return claim?.spec?.resources?.requests?.['storage'];
}

/** Without the setting, any class may be the cluster's default. */
function hasOtherClass({ spec }: Claim, workload: KubeObject): boolean {
  const wanted = templateOf(workload)?.spec?.storageClassName;
  return wanted !== undefined && spec?.storageClassName !== wanted;
}

/** Whether the claim has no volume, and restores none. */
function isEmpty({ spec }: Claim): boolean {
  return !spec?.volumeName && spec?.dataSource === undefined && spec?.dataSourceRef === undefined;
}

function describe(claim: Claim): string {
  const storageClass = claim.spec?.storageClassName;
  return `${claim.metadata.name} (${sizeOf(claim)}, ${storageClass ? `class ${storageClass}` : 'no class'})`;
}
