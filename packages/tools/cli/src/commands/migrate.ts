/** `k8sop migrate`: prepares the objects in a cluster for the removal of an old version. */
import { migrate } from '@k8sop/operator/internal/migrate';
import { HttpKubeClient } from '@k8sop/runtime';
import { type Command, readArguments } from './command.ts';
import { loadWithEnvironment } from './manifest-options.ts';
import { assertServerVersion, oldestKubernetes } from './server-version.ts';
import { clusterFlags, openCluster, operatorFile, resolveSettings } from './settings.ts';

export const migrateCommand: Command = {
  usage: `Usage: k8sop migrate [FILE] [options]

Prepares the removal of an old version of the operator's kinds. Run it before and after you deploy a release with
served: false for that version, then remove the version. Also run it after you roll back a release that added a version.

It rewrites every object in the storage version, drops the managedFields entries of versions that are not served, checks
the owner references of children, and updates storedVersions of the CRD. If you interrupt it, the next run resumes.

FILE is a module that exports the operator, or that calls .run() on it. The operator is not started.
The command uses your credentials: it gets, lists and patches the objects, lists their children, and gets and patches the
CRD and its status.

  --target NAME        a target of k8sop.config.ts, which also has the default of FILE
  --context NAME       default: that of the target, else the current context
  --kubeconfig PATH    default: KUBECONFIG, else ~/.kube/config
`,
  async run(args, { out }) {
    const { values, positionals } = readArguments(args, clusterFlags);
    const settings = await resolveSettings(values, positionals);
    const file = operatorFile(settings);
    const auth = await openCluster(settings);
    const print = (line: string): void => out(`${line}\n`);
    const operator = await loadWithEnvironment(file, settings.manifests);
    const { signal } = new AbortController();
    await using client = new HttpKubeClient({ auth, userAgent: 'k8sop-migrate' });
    assertServerVersion(await client.serverVersion({ signal }), oldestKubernetes([]), 'k8sop');
    await migrate(operator, { auth, print, signal });
  },
};
