/** The fields of a StatefulSet that change only if it is created again, and the procedure that keeps its pods running meanwhile. */
import type { KubeObject } from '@k8sop/builders';
import type { V1StatefulSet } from '@k8sop/builders/k8s/apps/v1';
import { sameQuantity } from '@k8sop/builders/internal/quantity';
import { type Cluster, titleOf } from './cluster.ts';

/** Why the installed workload cannot be updated to the wanted one, and what to do. */
export function immutableChange(installed: KubeObject, wanted: KubeObject, cluster: Cluster): string | undefined {
  if (installed.kind !== 'StatefulSet') return undefined;
  const before = fieldsOf(installed);
  const after = fieldsOf(wanted);
  const lines: string[] = [];
  if (!sameQuantity(before.size, after.size)) {
    const keep = `set volumeSize: '${before.size}' in k8sop.config.ts`;
    lines.push(`volumeClaimTemplates, size: ${before.size} → ${after.size}; to keep it, ${keep}`);
  }
  if (before.storageClass !== after.storageClass) {
    const change = [before, after].map(({ storageClass }) => storageClass ?? 'the default').join(' → ');
    const keep = before.storageClass === undefined ? 'omit storageClass' : `set storageClass: '${before.storageClass}'`;
    lines.push(`volumeClaimTemplates, class: ${change}; to keep it, ${keep} in k8sop.config.ts`);
  }
  if (before.policy !== after.policy) lines.push(`podManagementPolicy: ${before.policy} → ${after.policy}`);
  if (lines.length === 0) return undefined;
  return [
    `the release changes immutable fields of ${titleOf(installed)}:`,
    ...lines.map((line) => `  ${line}`),
    'To change them, delete the StatefulSet without its pods, and deploy again:',
    `  ${cluster.kubectl('delete', installed, '--cascade=orphan')}`,
    'Existing volumes stay as they are; follow "Enlarge the volumes" in node_modules/@k8sop/operator/docs/how-to/run-raft.md',
  ].join('\n');
}

function fieldsOf(workload: KubeObject): Record<'size' | 'storageClass' | 'policy', string | undefined> {
  const { volumeClaimTemplates, podManagementPolicy = 'OrderedReady' } = (workload as V1StatefulSet).spec ?? {};
  const { resources, storageClassName } = volumeClaimTemplates?.[0]?.spec ?? {};
  return { size: resources?.requests?.['storage'], storageClass: storageClassName, policy: podManagementPolicy };
}
