/** `k8sop dev`: a cluster and an operator on this machine, for as long as the command runs. */
import { stat } from 'node:fs/promises';
import { createServer } from 'node:net';
import { once } from 'node:events';
import { resolve } from 'node:path';
import { createInterface } from 'node:readline';
import type { KubeObject } from '@k8sop/builders';
import { CommandError } from '../command-error.ts';
import { type Command, messageOf, onlyOne, type Output, readArguments, timeoutOf, UsageError } from '../command.ts';
import { DevCluster } from './dev-cluster.ts';
import { type Settled, untilSettled } from './dev-once.ts';
import { OperatorProcess } from './dev-operator.ts';
import { withWebhookAddress, webhookVariables } from './dev-webhooks.ts';
import { objectTree, titleOf } from '../object-tree.ts';
import { ReconcileLog } from './reconcile-log.ts';
import { Samples } from '../samples.ts';
import { SourceWatch } from './source-watch.ts';
import { TypeCheck } from './type-check.ts';
import { unsetVariablesWarnings } from './unset-variables.ts';
import { ValueMask } from './value-mask.ts';

export const devCommand: Command = {
  usage: `Usage: k8sop dev FILE [options]

Starts a Kubernetes API server on this machine, installs the operator's CRDs, applies the samples and runs the operator.
It prints KUBECONFIG=… for your kubectl, each admission, and each reconcile with its triggers and the values that it changed.
In changes, the values of Secrets are masked. Saving a module, or any file of src, restarts the operator, and checks the types
if the project has TypeScript. The operator gets the variables of your shell, and not those of k8sop.config.ts.
A sample is applied again only when it or a CRD changes, so your edits with kubectl persist. An invalid sample is reported
and skipped. Workloads become ready on a simulated node; no container runs.

Press Enter to print the reconciled objects and their children. Ctrl-C stops everything and removes all files.

FILE is a module that exports the operator, or that calls .run() on it. Leader election is off. The operator has only the
RBAC permissions that k8sop manifests would grant.

  --samples PATH    a YAML file or a folder of them (default: the folder samples, if it exists)
  --inspect[=PORT]  open Node's debugger in the operator's process, on 127.0.0.1 and on the same port after each save
                    (default: 9229)
  --once            exit with 0 when the samples have settled: the queue is empty, and every Ready condition is true.
                    Exit with 1 if a sample is skipped, a reconcile fails or a request is denied
  --timeout DURATION
                    with --once: how long the samples may take to settle, such as 2m; a number is seconds (default: 60s)
`,
  async run(args, output) {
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
      throw new CommandError(
        'MODULE_INVALID',
        `${file} is a directory; name the module in it that exports the operator`,
      );
    const samples = await Samples.find(values.samples);
    const stop = interruption();
    const stopped = once(stop, 'abort').then(() => 'stopped' as const);

    const unsetVariables = unsetVariablesWarnings(file);
    const mask = new ValueMask();
    await using cluster = await DevCluster.start((object) => mask.addStored(object));
    const [port, webhookPort] = await Promise.all([freePort(), freePort()]);
    const webhookAddress = `127.0.0.1:${webhookPort}`;
    using sources = new SourceWatch((saved) => samples.has(saved));
    sources.add(resolve(file));
    output.out(`KUBECONFIG=${cluster.kubeconfig}\n`);
    const warn = (message: string): void => output.err(`k8sop dev: ${message}\n`);
    for (const warning of await unsetVariables) warn(warning);
    using types = new TypeCheck(file, warn);
    let log = new ReconcileLog(mask);
    const printTree = async (): Promise<void> => {
      const hasColor = process.stdout.isTTY && process.stdout.hasColors();
      const tree = objectTree(await cluster.customResources(), await cluster.builtInObjects(), hasColor, (object) =>
        log.lastOf(cluster.resourceOf(object), object.metadata),
      );
      output.out(tree === '' ? 'the cluster has no custom resource, and no object was reconciled\n' : tree);
    };
    let skipped: readonly string[] = [];
    const applySample = (object: KubeObject): Promise<void> => {
      mask.addSample(object);
      return cluster.applySample(object);
    };
    const host = {
      env: {
        KUBECONFIG: cluster.operatorKubeconfig,
        K8SOP_PROBE_PORT: `${port}`,
        K8SOP_WEBHOOK_ADDRESS: webhookAddress,
        POD_NAME: 'operator-0',
      },
      onLoaded: (loaded: string) => sources.add(loaded),
      print: output.out,
      inspectPort,
      prepare: async (manifests: Parameters<DevCluster['prepare']>[0], start: () => Promise<void>) => {
        for (const sample of await samples.files()) sources.add(sample);
        const crds = manifests.filter(({ kind }) => kind === 'CustomResourceDefinition');
        for (const { apiVersion, kind } of await cluster.removeReplacedKinds(crds)) {
          output.out(`the operator no longer defines ${apiVersion} ${kind}; deleted its CRD and objects\n`);
        }
        await cluster.prepare(withWebhookAddress(manifests, webhookAddress));
        if (webhookVariables(manifests) !== undefined) await start(); // the samples pass through the webhooks
        const earlier = samples.objects;
        skipped = await samples.apply(crds, applySample, warn);
        for (const problem of skipped) warn(problem);
        for (const object of await leftBehind(earlier, samples.objects, cluster))
          warn(`${titleOf(object)} is no longer among the samples, and stays in the cluster; delete it with kubectl`);
      },
    };

    if (values.once) {
      await using operator = new OperatorProcess(file, host, log);
      types.start();
      const over = new AbortController();
      const result = await Promise.race([
        operator.ended.then((reason) => Promise.reject(new CommandError('DEV_FAILED', reason))),
        stopped.then(() => Promise.reject(new Error('interrupted'))),
        untilSettled({ cluster, operator, probePort: port, limitMs, signal: over.signal }),
      ]).finally(() => over.abort());
      if (result === 'failed') await printTree();
      assertSucceeded(cluster, result, skipped.length);
      for (const line of cluster.written()) output.out(`${line}\n`);
      if (result === 'idle') output.out('the operator started, and has no sample to reconcile\n');
      else await printTree();
      return;
    }

    using _keys = onEnter(() => printTree().catch((error: unknown) => warn(messageOf(error))), output);
    while (!stop.aborted) {
      log = new ReconcileLog(mask, log);
      await sources.addSourceFolder(resolve(file));
      await using operator = new OperatorProcess(file, host, log);
      types.start();
      const saved = sources.saved();
      const first = await Promise.race([operator.ended.then((reason) => ({ reason })), stopped, saved]);
      if (typeof first !== 'object') continue;
      warn(`${first.reason}; the operator restarts when you save`);
      await Promise.race([stopped, saved]);
    }
  },
};

/** `parseArgs` has no options whose value is optional. */
function withInspectPort(arg: string): string {
  return arg === '--inspect' ? '--inspect=9229' : arg;
}

/** @throws UsageError */
function portOf(value: string): number {
  if (/^[1-9]\d*$/.test(value) && Number(value) >= 1024 && Number(value) <= 65_535) return Number(value);
  throw new UsageError(`--inspect=${value} must be a port from 1024 to 65535, such as --inspect=9229`);
}

/** The objects that were removed from the samples, and still exist. */
async function leftBehind(
  earlier: readonly KubeObject[],
  current: readonly KubeObject[],
  cluster: DevCluster,
): Promise<readonly KubeObject[]> {
  const titles = new Set(current.map((object) => titleOf(object, 'default')));
  const removed = earlier.filter((object) => !titles.has(titleOf(object, 'default')));
  const exists = await Promise.all(removed.map((object) => cluster.has(object)));
  return removed.filter((_, index) => exists[index]);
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

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  return typeof address === 'object' && address !== null ? address.port : 0;
}

function assertSucceeded(cluster: DevCluster, result: Settled, skippedCount: number): void {
  const missing = cluster.missingPermissions();
  if (missing.length > 0) {
    throw new CommandError(
      'DEV_FAILED',
      `the operator has no RBAC permission to ${missing.join(', ')}; declare it, as in .uses(Secret, ['get'])`,
    );
  }
  if (result === 'failed') throw new CommandError('DEV_FAILED', 'a reconcile failed; see the error above');
  if (skippedCount > 0)
    throw new CommandError(
      'DEV_FAILED',
      `the operator started, but ${skippedCount} of the samples could not be applied`,
    );
}
