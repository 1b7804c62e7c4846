/** Runs one of the commands of `k8sop`. Exit codes: 0 done, 1 failed, 2 usage error. A failure prints its reason. */
import { readFileSync } from 'node:fs';
import { isRuntimeError, isStatusError } from '@k8sop/runtime';
import { CommandError } from './command-error.ts';
import { type Command, messageOf, type Output, UsageError } from './command.ts';

type Commands = Readonly<Record<string, () => Promise<Command>>>;

const allCommands: Commands = {
  new: async () => (await import('./new.ts')).newCommand,
  migrate: async () => (await import('./migrate.ts')).migrateCommand,
  dev: async () => (await import('./dev/dev.ts')).devCommand,
  operate: async () => (await import('./dev/dev-operator.ts')).operateCommand, // started by dev
  'unset-variables': async () => (await import('./dev/unset-variables.ts')).unsetVariablesCommand, // started by dev
  manifests: async () => (await import('./manifests.ts')).manifestsCommand,
  deploy: async () => (await import('./installation/deploy/deploy-command.ts')).deployCommand,
  uninstall: async () => (await import('./installation/uninstall/uninstall-command.ts')).uninstallCommand,
  plan: async () => (await import('./plan/plan-command.ts')).planCommand,
  'plan-handlers': async () => (await import('./plan/handler-process-main.ts')).planHandlersCommand, // started by plan
};

const usage = `Usage: k8sop COMMAND [options]

  new FOLDER        create a project from a sample, with its tests
  dev FILE          run an operator against a local API server, and restart it on each save
  deploy [FILE]     build and push an operator's image, plan, apply in a safe order, and wait for the pods
  manifests [FILE]  print an operator's CRDs, RBAC and workload
  plan [FILE]       show what a new version of an operator would do to the cluster
  migrate [FILE]    prepare the objects in a cluster for the removal of an old version
  uninstall [FILE]  remove an operator, and keep its CRDs and custom resources

A command with [FILE] reads its settings, and the default for FILE, from k8sop.config.ts.
k8sop COMMAND --help explains a command; k8sop --version prints the version.

There are three more commands, each with --help:
  k8sop-manifests   prints the manifests that a module exports; 'import' and 'types' turn YAML into TypeScript
  k8sop-apiserver   runs a Kubernetes API server for development and tests
  k8sop-raft        inspects a Raft cluster, and recovers its data
`;

export async function runCommand(
  [name, ...args]: readonly string[],
  output: Output,
  commands: Commands = allCommands,
): Promise<number> {
  if (name === undefined || name === '--help' || name === '-h') {
    output.out(usage);
    return 0;
  }
  if (name === '--version' || name === '-v') {
    output.out(`${version()}\n`);
    return 0;
  }
  const load = Object.hasOwn(commands, name) ? commands[name] : undefined;
  if (load === undefined) {
    const advice = name === 'import' || name === 'types' ? `call k8sop-manifests ${name}` : 'see k8sop --help';
    output.err(`k8sop has no command or option ${JSON.stringify(name)}; ${advice}\n`);
    return 2;
  }
  try {
    const command = await load();
    if (args.includes('--help') || args.includes('-h')) {
      output.out(command.usage);
      return 0;
    }
    return (await command.run(args, output)) ?? 0;
  } catch (thrown) {
    const error = isMissingFacade(thrown) ? missingFacadeError() : thrown;
    const isUsage = error instanceof UsageError;
    const message = messageOf(error).replace(new RegExp(`^${name}: `), '');
    output.err(`k8sop ${name}: ${isUsage ? `${message}; see k8sop ${name} --help` : withCode(message, error)}\n`);
    return isUsage ? 2 : 1;
  }
}

/** The facade is a peer of this package, and Yarn installs no peers. */
function isMissingFacade(error: unknown): boolean {
  return /^Cannot find (?:package|module) '@k8sop\/operator['/]/.test(messageOf(error));
}

function missingFacadeError(): CommandError {
  const fromRegistry = `npm install --save-exact @k8sop/operator@${version()}`;
  const install = `run npm install ./packed/*.tgz, or, if the packages come from a registry, ${fromRegistry}`;
  return new CommandError('PACKAGE_INCOMPLETE', `the package @k8sop/operator is not installed; ${install}`);
}

/** The code ends the first line, because later lines may be a command to paste. */
function withCode(message: string, error: unknown): string {
  const isCoded = error instanceof CommandError || isRuntimeError(error);
  const code = isStatusError(error) ? `HTTP ${error.code}` : isCoded && error.code;
  return code ? message.replace(/:?$/m, ` [${code}]$&`) : message;
}

function version(): string {
  const manifest = readFileSync(new URL('../../package.json', import.meta.url), 'utf8');
  return (JSON.parse(manifest) as { version: string }).version;
}
