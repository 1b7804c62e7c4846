/** The command line of `k8sop dev`. */
import { stat } from 'node:fs/promises';
import { CommandError } from '../command-error.ts';
import { onlyOne, readArguments, timeoutOf, UsageError } from '../command.ts';
import { Samples } from '../samples.ts';

export const devUsage = `Usage: k8sop dev FILE [options]

Starts a Kubernetes API server on this machine, installs the operator's CRDs, applies the samples and runs the operator.
It prints KUBECONFIG=… for your kubectl, each admission, and each reconcile with its triggers and the values that it changed.
The values of Secrets are masked. When you save a module or a file in src, the command restarts the operator. It then checks
the types if the project has TypeScript. The operator gets the variables of your shell, and not those of k8sop.config.ts.
A sample is applied again only when it or a CRD changes, so your edits with kubectl persist. An invalid sample is reported
and skipped. Workloads become ready on a simulated node; no container runs.

Press Enter to print the reconciled objects and their children. Ctrl-C stops everything and removes all files.

FILE is a module that exports the operator, or that calls .run() on it. Leader election is off. The operator has only the
RBAC permissions that k8sop manifests would grant.

  --samples PATH    a YAML file or a folder of them, up to 32 MiB each (default: the folder samples, if it exists)
  --inspect[=PORT]  open Node's debugger in the operator's process, on 127.0.0.1 and on the same port after each save
                    (default: 9229)
  --once            exit with 0 when the samples have settled: the queue is empty, and every Ready condition is true.
                    Exit with 1 if a sample is skipped, a reconcile fails or a request is denied
  --timeout DURATION
                    with --once: how long the samples may take to settle, such as 2m; a number is seconds (default: 60s)
`;

export interface DevArguments {
  /** The operator's module. */
  readonly file: string;
  readonly samples: Samples;
  /** The port for a debugger; undefined for none. */
  readonly inspectPort: number | undefined;
  readonly once: boolean;
  /** With `once`: how long the samples may take to settle. */
  readonly limitMs: number;
}

/** @throws UsageError; CommandError `MODULE_INVALID` */
export async function readDevArguments(args: readonly string[]): Promise<DevArguments> {
  const { values, positionals } = readArguments(args.map(withInspectPort), {
    samples: { type: 'string' },
    inspect: { type: 'string' },
    once: { type: 'boolean', default: false },
    timeout: { type: 'string', default: '60' },
  });
  const limitMs = timeoutOf(values.timeout);
  const inspectPort = values.inspect === undefined ? undefined : portOf(values.inspect);
  const file = onlyOne(positionals, 'the FILE of the operator, such as src/operator.ts');
  const found = await stat(file).catch(() => undefined);
  if (found === undefined) throw new CommandError('MODULE_INVALID', `${file} does not exist`);
  if (found.isDirectory())
    throw new CommandError('MODULE_INVALID', `${file} is a directory; name the module in it that exports the operator`);
  return { file, samples: await Samples.find(values.samples), inspectPort, once: values.once, limitMs };
}

/** `parseArgs` has no options whose value is optional. */
function withInspectPort(arg: string): string {
  return arg === '--inspect' ? '--inspect=9229' : arg;
}

/** @throws UsageError */
function portOf(value: string): number {
  if (/^[1-9]\d*$/.test(value) && Number(value) >= 1024 && Number(value) <= 65_535) return Number(value);
  throw new UsageError(`--inspect=${value} must be a port from 1024 to 65535, such as --inspect=9229`);
}
