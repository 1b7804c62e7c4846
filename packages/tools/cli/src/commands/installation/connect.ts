/** Connects `k8sop deploy` or `k8sop uninstall` to its cluster and to its output. */
import { HttpKubeClient } from '@k8sop/runtime';
import { systemClock } from '@k8sop/runtime/internal';
import type { Output } from '../command.ts';
import { openCluster, type Settings } from '../settings.ts';
import { printable, showProgress } from '../terminal.ts';
import { Cluster, flagsOf, type Session } from './cluster.ts';
import type { InstallationName } from './inventory.ts';

export interface Connection extends AsyncDisposable {
  readonly cluster: Cluster;
  /** Prints where the command acts, and where its settings come from. */
  announce(installation: InstallationName): void;
}

export async function connect(
  command: string,
  settings: Settings & Pick<Session, 'timeoutMs'>,
  output: Output,
  signal: AbortSignal,
): Promise<Connection> {
  const { kubeconfig, context, file, target, boundTargets, configFile, timeoutMs } = settings;
  const progress = (text: string): void => showProgress(text, output);
  const session: Session = {
    clock: systemClock,
    timeoutMs,
    flags: flagsOf({ kubeconfig, context }),
    file,
    target,
    boundTargets,
    progress,
    print(step, text) {
      progress('');
      output.out(`${step.padEnd(9)}${text}\n`);
    },
    warn(text) {
      progress('');
      output.err(`k8sop ${command}: warning: ${text}\n`);
    },
  };
  const auth = await openCluster(settings);
  const { server } = await auth.credentials({ signal });
  const client = new HttpKubeClient({ auth, userAgent: `k8sop-${command}` });
  return {
    cluster: new Cluster(client, signal, session),
    announce({ namespace }) {
      if (configFile !== undefined)
        session.print('settings', `${configFile}${target === undefined ? '' : `, target ${target}`}`);
      session.print('cluster', printable(`${auth.clusterName ?? 'of this pod'} (${server}), namespace ${namespace}`));
    },
    async [Symbol.asyncDispose]() {
      progress('');
      await client[Symbol.asyncDispose]();
    },
  };
}
