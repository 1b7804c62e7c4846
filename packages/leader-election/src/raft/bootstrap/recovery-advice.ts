/** The ways out of a lost majority that a node logs. The command `k8sop-raft recover` is not on the `PATH` of a pod. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Member, ordinalOf } from '@k8sop/raft-core';
import type { RaftSettings } from '../protocol/raft-settings.ts';

/** From a built file of `k8sop`, and from one of `@k8sop/operator`. */
const commandPaths = ['../bin/k8sop-raft.js', 'bin/k8sop-raft.js'];

/** Completes the last step of a way out, which discards the replicated state, with whatever the user should try first. */
export type RecoveryAdvice = (discardStep: string) => string;

/** An operator cannot restore a backup, so nothing comes first. */
export const discardAdvice: RecoveryAdvice = (discardStep) => discardStep;

export const restoreAdvice: RecoveryAdvice = (discardStep) =>
  `restore a backup of a survivor with restoreDataDirectory; only if there is no state to keep, ${discardStep}`;

/** For a member of a restored cluster, while the membership ConfigMap names another cluster. */
export const restoredClusterAdvice: string =
  "This node's cluster was restored from a backup. To finish the restore, keep this node's data directory, and start the other replicas: " +
  'the leader overwrites the ConfigMap once they respond without the data of the other cluster. ' +
  'If the other cluster still has its disks, it may have newer writes, so compare their data before you change a node';

export function recoveryCommand(
  settings: Pick<RaftSettings, 'clusterName' | 'namespace' | 'set' | 'id' | 'peers'>,
): string {
  const { clusterName, namespace, set, id, peers } = settings;
  const recover = `recover ${clusterName} --namespace ${namespace}`;
  const file = commandPaths.map((path) => join(import.meta.dirname, path)).find((path) => existsSync(path));
  // A bundle lacks the file, and listed peers need not be pods. The command also works in the operator's project.
  if (file === undefined || peers !== undefined) return `npx --no-install k8sop-raft ${recover}`;
  return `kubectl exec --namespace ${namespace} ${set}-${ordinalOf(id)} -- node '${file}' ${recover}`;
}

/** The way out for a node that needs missing voters. A recovery begins only once the ConfigMap's voters have lost their majority. */
export function missingVotersAdvice(
  settings: Parameters<typeof recoveryCommand>[0] & Pick<RaftSettings, 'dataDir'>,
  { voters, pendingVoters }: { readonly voters: readonly Member[]; readonly pendingVoters: readonly Member[] | null },
  recoveryAdvice: RecoveryAdvice,
): string {
  if (settings.dataDir === undefined)
    return 'if their processes have exited and no replica leads, restart all replicas, which discards the replicated state';
  const recorded = new Set([...voters, ...(pendingVoters ?? [])].map(({ id }) => ordinalOf(id)));
  const discardStep = `start the replicas ${[...recorded].join(', ')} on empty volumes, and discard the replicated state with ${recoveryCommand(settings)}`;
  return (
    'start them on their original volumes, also if they were scaled away. Only if those volumes are permanently lost and no replica leads: ' +
    `back up the remaining volumes, ${recoveryAdvice(discardStep)}`
  );
}
