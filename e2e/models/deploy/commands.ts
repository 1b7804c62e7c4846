/** `k8sop deploy --yes` and `k8sop uninstall --yes` as a simulated process runs them: without the module, the build and the plan. */
import { Cluster } from '../../../packages/tools/cli/src/commands/installation/cluster.ts';
import { deployRelease } from '../../../packages/tools/cli/src/commands/installation/deploy/deploy-release.ts';
import type { Release } from '../../../packages/tools/cli/src/commands/installation/installation.ts';
import { uninstall as uninstallFrom } from '../../../packages/tools/cli/src/commands/installation/uninstall/uninstall.ts';
import type { Process } from './scheduler.ts';

type Log = (line: string) => void;

export function clusterOf({ client, clock, signal }: Process, log: Log = () => {}, timeoutMs = 120_000): Cluster {
  return new Cluster(client, signal, {
    clock,
    timeoutMs,
    flags: [],
    target: undefined,
    boundTargets: [],
    print: (step, text) => log(`${step} ${text}`.trim()),
    warn: (text) => log(`warning: ${text}`),
    progress() {},
  });
}

export function deploy(release: Release, process: Process, log: Log, force = false): Promise<void> {
  const options = { force, review: async () => false, commandFor: (image: string) => `k8sop deploy --image ${image}` };
  return deployRelease(release, clusterOf(process, log), options);
}

export function uninstall(name: string, process: Process, log: Log): Promise<void> {
  return uninstallFrom({ name, namespace: name }, clusterOf(process, log), async () => {});
}
