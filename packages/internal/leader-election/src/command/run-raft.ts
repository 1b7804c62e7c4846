/**
 * The command `k8sop-raft`: inspects nodes from outside, backs up and restores their state, and recovers a lost majority.
 *
 * Exit codes: 0 healthy or done; 1 unhealthy, corrupt or not done; 2 usage error.
 */
import { parseArgs } from 'node:util';
import { parseDuration } from '@k8sop/runtime/internal';
import { readProbePort } from '../env.ts';
import { backupCommand } from './backup-command.ts';
import type { RaftCommandOutput, RaftCommandStreams } from './command-output.ts';
import { discardCommand } from './discard-command.ts';
import { inspectCommand } from './inspect-command.ts';
import { restoreCommand } from './restore-command.ts';
import { statusCommand } from './status-command.ts';

const usage = `usage: k8sop-raft COMMAND

  status [TARGET…] [--json]      print the leader, term, generation, members, lease and health
      TARGET is the URL of a probe port, or a data directory; default http://127.0.0.1:<K8SOP_PROBE_PORT or 8081>
      in a cluster: kubectl exec my-operator-0 --container operator -- node_modules/.bin/k8sop-raft status

  inspect DIR|FILE [--json]      print what a data directory holds, even a corrupt one, or verify a backup; read-only

  backup [DIR] > FILE            write a backup of ctx.replicated: in the leader's pod, or from a stopped or
                                 quarantined DIR
      --accept-data-loss         read a corrupt DIR as far as it is intact, and print which entries are missing

  restore [options] < FILE       replace ctx.replicated with a backup: in the pod of the only voter, or in any pod
                                 after a majority of the disks is permanently lost
  recover --keep-state [options] after such a loss, in a pod that still has its volume: continue with its state
      --accept-data-loss         confirm; without it these two only print which writes can be lost, and
                                 restore verifies FILE
      --data-dir DIR             of the replica, default K8SOP_RAFT_DATA_DIR
      --wait DURATION            for pods that are starting or stopping, default 60s
      --json

  discard CLUSTER [options]      discard ctx.replicated, and allow a new bootstrap: after such a loss, or when the
                                 membership ConfigMap is missing and the unreachable replicas hold no cluster
      --accept-data-loss         confirm; without it the command only prints what would be lost. The confirmation
                                 expires after an hour, unless the ConfigMap was missing
      --withdraw                 withdraw the confirmation; if the ConfigMap was missing, delete it instead
      --namespace NAME           of the ConfigMap raft-CLUSTER
      --kubeconfig FILE          default: KUBECONFIG, the pod's service account, ~/.kube/config
      --wait DURATION            for the next generation, default 60s
      --json

exit codes: 0 healthy or done; 1 unhealthy, corrupt or not done; 2 usage error
`;

const commandsOfOption: Readonly<Record<string, readonly string[]>> = {
  'accept-data-loss': ['discard', 'recover', 'restore', 'backup'],
  wait: ['discard', 'recover', 'restore'],
  'keep-state': ['recover'],
  'data-dir': ['recover', 'restore'],
  namespace: ['discard', 'recover'],
  withdraw: ['discard'],
  kubeconfig: ['discard'],
};

const recoverOrDiscard =
  'recover needs --keep-state. To keep ctx.replicated, run k8sop-raft recover --keep-state in a pod that still has its volume; to discard it, run k8sop-raft discard CLUSTER';

/** @returns the exit code. */
export async function runRaft(
  args: readonly string[],
  output: RaftCommandOutput,
  streams: RaftCommandStreams = process,
): Promise<number> {
  let call: (() => Promise<number>) | 'help';
  try {
    call = callOf(args, output, streams);
  } catch (error) {
    output.err(`k8sop-raft: ${(error as Error).message}\n\n${usage}`);
    return 2;
  }
  if (call === 'help') {
    output.out(usage);
    return 0;
  }
  try {
    return await call();
  } catch (error) {
    output.err(`k8sop-raft: ${(error as Error).message}\n`);
    return 1;
  }
}

/** @throws for anything that the usage does not allow. */
function callOf(
  args: readonly string[],
  output: RaftCommandOutput,
  streams: RaftCommandStreams,
): (() => Promise<number>) | 'help' {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: {
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
      'accept-data-loss': { type: 'boolean' },
      'keep-state': { type: 'boolean' },
      'data-dir': { type: 'string' },
      withdraw: { type: 'boolean' },
      namespace: { type: 'string' },
      kubeconfig: { type: 'string' },
      wait: { type: 'string' },
    },
    allowPositionals: true,
  });
  const { json, help, ...forRecovery } = values;
  const [command, ...names] = positionals;
  if (help || command === 'help') return 'help';
  if (command === 'recover' && !values['keep-state']) throw new TypeError(recoverOrDiscard);
  assertOptionsFit(command, Object.keys(forRecovery));
  const { namespace, kubeconfig, wait, withdraw = false } = forRecovery;
  const acceptDataLoss = forRecovery['accept-data-loss'] ?? false;
  const waitMs = parseDuration(wait ?? '60s', '--wait');
  const restoring = { dataDir: forRecovery['data-dir'], namespace, acceptDataLoss, waitMs, json };
  const only = (what: string): string => {
    const [name, ...more] = names;
    if (name === undefined || more.length > 0) throw new TypeError(`${command} needs exactly one ${what}`);
    return name;
  };
  switch (command) {
    case 'inspect': {
      const path = only('directory or file');
      return () => inspectCommand(path, { json }, output);
    }
    case 'backup': {
      const directory = names.length === 0 ? undefined : only('directory, or none');
      return () => backupCommand({ directory, acceptDataLoss }, streams, output);
    }
    case 'restore':
      if (names.length > 0) throw new TypeError('restore reads the backup from its input: restore < FILE');
      return () => restoreCommand({ ...restoring, source: 'backup', clusterName: undefined }, streams, output);
    case 'status':
      return () => statusCommand(names.length > 0 ? names : [ownProbes()], { json }, output);
    case 'recover': {
      const clusterName = names.length === 0 ? undefined : only('cluster name, or none');
      return () => restoreCommand({ ...restoring, source: 'ownLog', clusterName }, streams, output);
    }
    case 'discard': {
      if (withdraw && acceptDataLoss) throw new TypeError('--withdraw and --accept-data-loss contradict each other');
      const clusterName = only('cluster name');
      return () =>
        discardCommand({ clusterName, namespace, kubeconfig, acceptDataLoss, withdraw, waitMs, json }, output);
    }
    case undefined:
      throw new TypeError('a command is missing');
    default:
      throw new TypeError(`unknown command ${command}`);
  }
}

function assertOptionsFit(command: string | undefined, options: readonly string[]): void {
  for (const option of options) {
    const commands = commandsOfOption[option] ?? [];
    if (!commands.includes(command ?? ''))
      throw new TypeError(`--${option} belongs to ${commands.join(', ')}; not to ${command}`);
  }
}

function ownProbes(): string {
  return `http://127.0.0.1:${readProbePort() ?? 8081}`;
}
