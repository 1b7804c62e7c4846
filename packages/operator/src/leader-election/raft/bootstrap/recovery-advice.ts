/** The command line of `k8sop-raft recover` that a node logs. The command is not on the `PATH` of a pod. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { ordinalOf } from '@k8sop/raft-core';
import type { RaftSettings } from '../protocol/raft-settings.ts';
import type { MembershipRecord } from './membership-config-map.ts';

/** From a built file of `k8sop`, and from one of `@k8sop/operator`. */
const commandPaths = ['../bin/k8sop-raft.js', 'bin/k8sop-raft.js'];

export function recoveryAdvice(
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
  settings: Parameters<typeof recoveryAdvice>[0] & Pick<RaftSettings, 'dataDir'>,
  { voters, pendingVoters }: MembershipRecord,
): string {
  if (settings.dataDir === undefined)
    return 'if their processes have exited and no replica leads, restart all replicas, which discards the replicated state';
  const recorded = new Set([...voters, ...(pendingVoters ?? [])].map(({ id }) => ordinalOf(id)));
  return (
    'start them on their original volumes, also if they were scaled away. Only if those volumes are permanently lost and no replica leads: ' +
    `back up the remaining volumes, start the replicas ${[...recorded].join(', ')} on empty volumes, ` +
    `and discard the replicated state with ${recoveryAdvice(settings)}`
  );
}
