/** `k8sop dev`: a cluster and an operator on this machine, for as long as the command runs. */
import { relative } from 'node:path';
import { createInterface } from 'node:readline';
import { untilAborted } from '@k8sop/runtime/internal';
import { CommandError } from '../command-error.ts';
import { type Command, messageOf, type Output } from '../command.ts';
import { devUsage, readDevArguments } from './dev-arguments.ts';
import type { DevCluster } from './dev-cluster.ts';
import { DevEnvironment } from './dev-environment.ts';
import { type Settled, untilSettled } from './dev-once.ts';

export const devCommand: Command = {
  usage: devUsage,
  async run(args, output) {
    const options = await readDevArguments(args);
    const stop = interruption();
    await using environment = await DevEnvironment.open(options, output);
    try {
      await (options.once ? runOnce(environment, options.limitMs, stop) : runOnEachSave(environment, stop));
    } catch (error) {
      throw environment.masked(error);
    }
  },
};

async function runOnce(environment: DevEnvironment, limitMs: number, stop: AbortSignal): Promise<void> {
  const { cluster, probePort, output } = environment;
  await using operator = await environment.startOperator();
  const over = new AbortController();
  const result = await Promise.race([
    operator.ended.then((reason) => Promise.reject(new CommandError('DEV_FAILED', reason))),
    untilAborted(stop).then(() => Promise.reject(new Error('interrupted'))),
    untilSettled({ cluster, operator, probePort, limitMs, signal: over.signal }),
  ]).finally(() => over.abort());
  if (result === 'failed') await environment.printTree();
  assertSucceeded(cluster, result, environment.skippedCount);
  for (const line of cluster.written()) output.out(`${line}\n`);
  if (result === 'idle') output.out('the operator started, and has no sample to reconcile\n');
  else await environment.printTree();
}

async function runOnEachSave(environment: DevEnvironment, stop: AbortSignal): Promise<void> {
  const printTree = (): Promise<void> =>
    environment.printTree().catch((error: unknown) => environment.warn(messageOf(error)));
  using _keys = onEnter(printTree, environment.output);
  const stopped = untilAborted(stop);
  while (!stop.aborted) {
    await using operator = await environment.startOperator();
    const saved = environment.sources.saved().then(({ file, isOther }) => {
      if (isOther) environment.warn(`restarting, because ${relative('', file)} has changed`);
    });
    const reason = await Promise.race([operator.ended, stopped, saved]);
    if (typeof reason !== 'string') continue;
    environment.warn(`${reason}; the operator restarts when you save`);
    await Promise.race([stopped, saved]);
  }
}

/** Listens only to a terminal: in a script, stdin belongs to the script. */
function onEnter(listener: () => Promise<void>, { out }: Output): Disposable | undefined {
  if (!process.stdin.isTTY) return undefined;
  out('Press Enter to print the reconciled objects and their children.\n');
  const lines = createInterface({ input: process.stdin, terminal: false }).on('line', () => void listener());
  return { [Symbol.dispose]: () => lines.close() };
}

/** Aborts on Ctrl-C, SIGTERM and a closed terminal, and when `npm run` is killed, which sends no signal to this process. */
function interruption(): AbortSignal {
  const stop = new AbortController();
  for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP'] as const) process.on(signal, () => stop.abort());
  const shell = process.ppid;
  if (process.env['npm_lifecycle_event'] !== undefined) {
    setInterval(() => {
      if (process.ppid !== shell) stop.abort();
    }, 500).unref();
  }
  return stop.signal;
}

function assertSucceeded(cluster: DevCluster, result: Settled, skippedCount: number): void {
  const missing = cluster.missingPermissions();
  if (missing.length > 0) {
    throw new CommandError('DEV_FAILED', `the operator has no RBAC permission to ${missing.join('; nor to ')}`);
  }
  if (result === 'failed') throw new CommandError('DEV_FAILED', 'a reconcile failed; see the error above');
  if (skippedCount > 0)
    throw new CommandError(
      'DEV_FAILED',
      `the operator started, but ${skippedCount} of the samples could not be applied`,
    );
}
