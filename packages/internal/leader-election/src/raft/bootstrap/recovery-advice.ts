/** The ways out of a lost majority that a node logs. The command `k8sop-raft` is not on the `PATH` of a pod. */
import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { type Member, type NodeId, ordinalOf } from '@k8sop/raft-core';
import type { RaftSettings } from '../settings/raft-settings.ts';

/** From a built file of `k8sop`, and from one of `@k8sop/operator`. */
const commandPaths = ['../bin/k8sop-raft.js', 'bin/k8sop-raft.js'];

/** Completes the last step of a way out, which discards the replicated state, with whatever the user should try first. */
export type RecoveryAdvice = (discardStep: string) => string;

/** For an operator. Where it has a state to keep, its advice names `keepStateCommand` instead. */
export const discardAdvice: RecoveryAdvice = (discardStep) => discardStep;

export const restoreAdvice: RecoveryAdvice = (discardStep) =>
  `restore a backup of a survivor with restoreDataDirectory; only if there is no state to keep, ${discardStep}`;

/** For a member of a restored cluster, while the membership ConfigMap names another cluster. */
export const restoredClusterAdvice: string =
  "This node's cluster was restored from a backup. To finish the restore, keep this node's data directory, and start the other replicas: " +
  'the leader overwrites the ConfigMap once they respond without the data of the other cluster. ' +
  'If the other cluster still has its disks, it may have newer writes, so compare their data before you change a node';

type CommandSettings = Pick<RaftSettings, 'clusterName' | 'namespace' | 'set' | 'id' | 'peers'>;

/** `k8sop-raft` in the pod of the replica `id`. */
function raftCommand({ namespace, set, id, peers }: CommandSettings, container?: string): string {
  const file = commandPaths.map((path) => join(import.meta.dirname, path)).find((path) => existsSync(path));
  // A bundle lacks the file, and listed peers need not be pods. The command also works in the operator's project.
  if (file === undefined || peers !== undefined) return 'npx --no-install k8sop-raft';
  const target = `${set}-${ordinalOf(id)}${container === undefined ? '' : ` --container ${container}`}`;
  return `kubectl exec --namespace ${namespace} ${target} -- node '${file}'`;
}

function clusterCommand(command: 'discard' | 'recover', settings: CommandSettings): string {
  return `${raftCommand(settings)} ${command} ${settings.clusterName} --namespace ${settings.namespace}`;
}

export function discardCommand(settings: CommandSettings): string {
  return clusterCommand('discard', settings);
}

const page = 'node_modules/@k8sop/operator/docs/how-to/back-up-and-recover.md';
const copiesSection = `${page}#copies-of-running-pods`;

export interface QuarantineFacts {
  /** The ordinals of the replicas that have quarantined a state. */
  readonly holders: string;
  /** The ordinals of the replicas that still belong to the cluster, if there are any. */
  readonly intact: string | undefined;
  /** The folder, if this replica has quarantined a state. */
  readonly ownFolder: string | undefined;
  /** The name of this replica's container, if it is known. A sidecar may come first in the pod. */
  readonly container?: string | undefined;
}

/** How to get a quarantined state back. Each replica knows only its own folder. */
export function quarantineAdvice(
  settings: CommandSettings,
  { holders, intact, ownFolder, container }: QuarantineFacts,
): string {
  const others =
    intact === undefined
      ? ''
      : `, and these have an intact volume, which can be newer: ${intact} (see ${copiesSection})`;
  const steps = `these replicas have quarantined a state: ${holders}${others}. Back up each of them, and restore the backup with the highest term, and among those the highest index`;
  if (ownFolder === undefined) return `${steps}. Their logs have the command`;
  const file = `${settings.set}-${ordinalOf(settings.id)}`;
  const fetch = `${raftCommand(settings, container)} backup '${ownFolder}' --accept-data-loss > ${file}.part`;
  const keep = `npx --no-install k8sop-raft inspect ${file}.part && mv ${file}.part ${file}.backup`;
  return `${steps}. For this replica, run this in your project: ${fetch} && ${keep}`;
}

/** The first step for every replica that waits. It destroys nothing. */
export const silentReplicasAdvice: string = 'start any silent replica on its original volume, and check the network';

/** For a member that knows no leader, which would recreate the ConfigMap. */
export const missingConfigMapAdvice: string = `${silentReplicasAdvice}. A leader recreates the ConfigMap. If none is elected, see ${page}`;

/** For replicas that have a log, but neither a majority nor a membership ConfigMap. Once all replicas are empty, they bootstrap. */
export function intactRemainderAdvice(
  settings: CommandSettings & Pick<RaftSettings, 'dataDir'>,
  { recoveryAdvice, canRestore, survivor }: LostMajorityFacts,
): string {
  const first = `${silentReplicasAdvice}. Only if no replica leads then`;
  if (settings.dataDir === undefined) return `${first}: restart all replicas, which discards the replicated state`;
  if (canRestore && survivor !== undefined)
    return `${first}: keep the state of replica ${ordinalOf(survivor)} with ${keepStateCommand(settings, survivor)}`;
  return `${first}: ${recoveryAdvice('replace the disks of all replicas, which discards the replicated state')}`;
}

/** The command that continues with the state of the replica `id`, where it must run. */
function keepStateCommand(settings: CommandSettings, id: NodeId): string {
  return `${clusterCommand('recover', { ...settings, id })} --keep-state`;
}

export interface LostMajorityFacts {
  readonly recoveryAdvice: RecoveryAdvice;
  /** Whether the replicas serve `k8sop-raft restore` and `recover --keep-state`. */
  readonly canRestore: boolean;
  /** The replica with the newest log, if one responds. */
  readonly survivor: NodeId | undefined;
}

/** The way out once the majority is proven to be lost. `wayOut` gets the words for running the command. */
export function lostMajorityWayOut(
  settings: CommandSettings,
  { recoveryAdvice, canRestore, survivor }: LostMajorityFacts,
): { readonly command: string; readonly wayOut: (run: string) => string } {
  if (canRestore && survivor !== undefined) {
    return {
      command: keepStateCommand(settings, survivor),
      wayOut: (run) => `restore the volumes, or, to keep the state of replica ${ordinalOf(survivor)}, ${run}`,
    };
  }
  const first = canRestore
    ? 'restore the volumes, start a replica that still has its own, or use k8sop-raft restore with a backup. Only if there is no state to keep, '
    : 'restore the volumes, or ';
  return { command: discardCommand(settings), wayOut: (run) => `${first}${recoveryAdvice(run)}` };
}

/** The way out for a node that needs missing voters. A recovery begins only once the ConfigMap's voters have lost their majority. */
export function missingVotersAdvice(
  settings: CommandSettings & Pick<RaftSettings, 'dataDir'>,
  { voters, pendingVoters }: { readonly voters: readonly Member[]; readonly pendingVoters: readonly Member[] | null },
  { recoveryAdvice, canRestore }: Omit<LostMajorityFacts, 'survivor'>,
): string {
  if (settings.dataDir === undefined)
    return 'if their processes have exited and no replica leads, restart all replicas, which discards the replicated state';
  const recorded = new Set([...voters, ...(pendingVoters ?? [])].map(({ id }) => ordinalOf(id)));
  const ordinals = [...recorded].join(', ');
  const keepStep = `start a majority of the replicas ${ordinals} on empty volumes, and keep the state of this one with ${keepStateCommand(settings, settings.id)}`;
  const discardStep = `start the replicas ${ordinals} on empty volumes, and discard the replicated state with ${discardCommand(settings)}`;
  return (
    'start them on their original volumes, also if they were scaled away. Only if those volumes are permanently lost and no replica leads: ' +
    `back up the remaining volumes, ${canRestore ? keepStep : recoveryAdvice(discardStep)}`
  );
}
