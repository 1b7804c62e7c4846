/**
 * The command `k8sop-raft`: inspects nodes from outside, and confirms a recovery.
 *
 * Exit codes: 0 healthy or done; 1 unhealthy, corrupt or not done; 2 usage error.
 */
import { parseArgs } from 'node:util';
import { parseDuration } from '@k8sop/runtime';
import { readProbePort } from '../env.ts';
import type { RaftCommandOutput } from './command-output.ts';
import { inspectCommand } from './inspect-command.ts';
import { recoverCommand } from './recover-command.ts';
import { statusCommand } from './status-command.ts';

const usage = `usage: k8sop-raft COMMAND

  status [TARGET…] [--json]      print the leader, term, generation, members, lease and health
      TARGET is the URL of a probe port, or a data directory; default http://127.0.0.1:<K8SOP_PROBE_PORT or 8081>
      in a cluster: kubectl exec my-operator-0 -- node_modules/.bin/k8sop-raft status

  inspect DIR [--json]           print what a data directory holds, even a corrupt one; read-only

  recover CLUSTER [options]      allow a new bootstrap: after a majority of the disks is permanently lost, or when the
                                 membership ConfigMap is missing and the unreachable replicas hold no cluster
      --accept-data-loss         confirm; without it the command only prints what would be lost
      --withdraw                 withdraw the confirmation
      --namespace NAME           of the ConfigMap raft-CLUSTER
      --kubeconfig FILE          default: KUBECONFIG, the pod's service account, ~/.kube/config
      --wait DURATION            for the next generation, default 60s
      --json

exit codes: 0 healthy or done; 1 unhealthy, corrupt or not done; 2 usage error
`;

/** @returns the exit code. */
export async function runRaft(args: readonly string[], output: RaftCommandOutput): Promise<number> {
  let call: (() => Promise<number>) | 'help';
  try {
    call = callOf(args, output);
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
function callOf(args: readonly string[], output: RaftCommandOutput): (() => Promise<number>) | 'help' {
  const { values, positionals } = parseArgs({
    args: [...args],
    options: {
      json: { type: 'boolean', default: false },
      help: { type: 'boolean', short: 'h', default: false },
      'accept-data-loss': { type: 'boolean' },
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
  const [foreign] = command === 'recover' ? [] : Object.keys(forRecovery);
  if (foreign !== undefined) throw new TypeError(`--${foreign} belongs to recover`);
  const only = (what: string): string => {
    const [name, ...more] = names;
    if (name === undefined || more.length > 0) throw new TypeError(`${command} needs exactly one ${what}`);
    return name;
  };
  switch (command) {
    case 'inspect': {
      const directory = only('directory');
      return () => inspectCommand(directory, { json }, output);
    }
    case 'status':
      return () => statusCommand(names.length > 0 ? names : [ownProbes()], { json }, output);
    case 'recover': {
      const { namespace, kubeconfig, wait, withdraw = false } = forRecovery;
      const acceptDataLoss = forRecovery['accept-data-loss'] ?? false;
      if (withdraw && acceptDataLoss) throw new TypeError('--withdraw and --accept-data-loss contradict each other');
      const waitMs = parseDuration(wait ?? '60s', '--wait');
      const clusterName = only('cluster name');
      return () =>
        recoverCommand({ clusterName, namespace, kubeconfig, acceptDataLoss, withdraw, waitMs, json }, output);
    }
    case undefined:
      throw new TypeError('a command is missing');
    default:
      throw new TypeError(`unknown command ${command}`);
  }
}

function ownProbes(): string {
  return `http://127.0.0.1:${readProbePort() ?? 8081}`;
}
