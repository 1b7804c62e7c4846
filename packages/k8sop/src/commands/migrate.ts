/** `k8sop migrate`: prepares the objects in a cluster for the removal of an old version. */
import { loadOperator } from '@k8sop/builders/command';
import { migrate } from '@k8sop/operator/migrate';
import { type Command, onlyOne, readArguments } from './command.ts';

export const migrateCommand: Command = {
  usage: `Usage: k8sop migrate FILE [options]

Prepares the removal of an old version of the operator's kinds. Run it before and after you deploy a release with
served: false for that version, then remove the version. Also run it after you roll back a release that added a version.

It rewrites every object in the storage version, drops the managedFields entries of versions that are not served, checks
the owner references of children, and updates storedVersions of the CRD. If you interrupt it, the next run resumes.

FILE is a module that exports the operator, or that calls .run() on it. The operator is not started.
The command uses your credentials: it gets, lists and patches the objects, lists their children, and gets and patches the
CRD and its status.

  --kubeconfig PATH    default: KUBECONFIG, else ~/.kube/config
`,
  async run(args, { out }) {
    const { values, positionals } = readArguments(args, { kubeconfig: { type: 'string' } });
    const file = onlyOne(positionals, 'the FILE of the operator, such as src/operator.ts');
    process.env['POD_NAME'] ??= 'operator-0'; // for modules that read their ordinal
    const print = (line: string): void => out(`${line}\n`);
    await migrate(await loadOperator(file), {
      kubeconfig: values.kubeconfig,
      print,
      signal: new AbortController().signal,
    });
  },
};
