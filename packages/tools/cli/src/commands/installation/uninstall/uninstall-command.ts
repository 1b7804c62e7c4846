/** The command line of `k8sop uninstall`. */
import { isDns1035Label, isDnsLabel } from '@k8sop/builders/internal/syntax';
import { CommandError } from '../../command-error.ts';
import { type Command, readArguments, timeoutOf, untilInterrupted, UsageError } from '../../command.ts';
import type { Cluster } from '../cluster.ts';
import { connect } from '../connect.ts';
import { nameOf, releaseOf } from '../installation.ts';
import type { InstallationName } from '../inventory.ts';
import { loadManifests } from '../load-release.ts';
import { manifestFlags } from '../../manifest-options.ts';
import { clusterFlags, resolveSettings, type Settings } from '../../settings.ts';
import { ask } from '../../terminal.ts';
import { uninstall } from './uninstall.ts';

export const uninstallCommand: Command = {
  usage: `Usage: k8sop uninstall [FILE] [options]

Removes an operator that k8sop deploy, or kubectl apply --server-side of k8sop manifests, has installed. The command lists
the objects and asks. It keeps CRDs, custom resources, namespaces, volumes and Secrets. It stops if objects still have the
operator's finalizer or need its conversion. If you interrupt it, the next run continues.

  --name NAME           the installation, also one that no module describes any more (default: that of FILE)
  --namespace NAME      its namespace (default: that of k8sop.config.ts or FILE, else its name)
  --env NAME=VALUE      a variable that FILE needs; repeatable
  --target NAME         a target of k8sop.config.ts, which also has the default of FILE
  --kubeconfig FILE     default: $KUBECONFIG, or ~/.kube/config
  --context NAME        default: that of the target, else the current context
  --keep-finalizers     leave the operator's finalizers on the objects, for a program that removes the same names
  --yes                 do not ask
  --timeout DURATION    limit for the wait until the pods are gone (default: 5m); a number is seconds
`,
  async run(args, output) {
    const { name, namespace, env } = manifestFlags;
    const flags = {
      ...clusterFlags,
      name,
      namespace,
      env,
      'keep-finalizers': { type: 'boolean' },
      yes: { type: 'boolean' },
      timeout: { type: 'string' },
    } as const;
    const { values, positionals } = readArguments(args, flags);
    const settings = { ...(await resolveSettings(values, positionals)), timeoutMs: timeoutOf(values.timeout ?? '5m') };
    const isNamed = settings.file === undefined || (values.name !== undefined && positionals.length === 0);
    const named = isNamed ? namedInstallation(settings) : undefined;
    const interrupted = 'k8sop uninstall: interrupted; run the same command to continue';
    return await untilInterrupted(output, interrupted, async (signal) => {
      await using connection = await connect('uninstall', settings, output, signal);
      const installation = named ?? (await describedInstallation(settings, connection.cluster));
      connection.announce(installation);
      const confirm = async (): Promise<void> => {
        if (values.yes === true || (await ask('Remove these objects?', signal))) return;
        throw new CommandError(
          'DEPLOY_NEEDS_CONSENT',
          'nothing was removed; to uninstall without a question, pass --yes',
        );
      };
      await uninstall(installation, connection.cluster, confirm, {
        keepsFinalizers: values['keep-finalizers'] === true,
      });
      return 0;
    });
  },
};

function namedInstallation({ manifests: { name, namespace = name } }: Settings): InstallationName {
  if (name === undefined || namespace === undefined)
    throw new UsageError('name the FILE of the operator, such as src/operator.ts, or pass --name');
  if (!isDns1035Label(name) || !isDnsLabel(namespace))
    throw new UsageError(
      `the name ${JSON.stringify(name)} and the namespace ${JSON.stringify(namespace)} must consist of a-z, 0-9 and "-"`,
    );
  return { name, namespace };
}

async function describedInstallation({ file = '', manifests }: Settings, cluster: Cluster): Promise<InstallationName> {
  const { manifestsFor } = await loadManifests(file, manifests, cluster);
  return nameOf(releaseOf(await manifestsFor(undefined)).workload);
}
