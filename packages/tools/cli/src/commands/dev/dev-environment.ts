/** The parts of `k8sop dev` that outlast a save: the cluster with its samples, the watch of the sources, and the type check. */
import { once } from 'node:events';
import { createServer } from 'node:net';
import { resolve } from 'node:path';
import type { KubeObject } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import { CommandError } from '../command-error.ts';
import type { Output } from '../command.ts';
import { objectTree, titleOf } from './object-tree.ts';
import type { DevArguments } from './dev-arguments.ts';
import { DevCluster } from './dev-cluster.ts';
import { webhookVariables, withWebhookAddress } from './dev-webhooks.ts';
import { OperatorProcess } from './operator-process.ts';
import { ReconcileLog } from './reconcile-log.ts';
import { SourceWatch } from './source-watch.ts';
import { TypeCheck } from './type-check.ts';
import { unsetVariablesWarnings } from './unset-variables.ts';
import { ValueMask } from './value-mask.ts';

interface Parts {
  readonly cluster: DevCluster;
  readonly mask: ValueMask;
  readonly probePort: number;
  readonly webhookAddress: string;
}

export class DevEnvironment implements AsyncDisposable {
  readonly cluster: DevCluster;
  readonly probePort: number;
  readonly sources: SourceWatch;
  /** Masks the values of Secrets. */
  readonly output: Output;
  readonly #args: DevArguments;
  readonly #mask: ValueMask;
  readonly #webhookAddress: string;
  readonly #types: TypeCheck;
  #log: ReconcileLog;
  #skipped: readonly string[] = [];

  private constructor(args: DevArguments, output: Output, { cluster, mask, probePort, webhookAddress }: Parts) {
    this.cluster = cluster;
    this.probePort = probePort;
    this.sources = new SourceWatch((saved) => args.samples.has(saved));
    this.output = { out: (text) => output.out(mask.output(text)), err: (text) => output.err(mask.output(text)) };
    this.#args = args;
    this.#mask = mask;
    this.#webhookAddress = webhookAddress;
    this.#types = new TypeCheck(args.file, (message) => this.warn(message));
    this.#log = new ReconcileLog(mask);
  }

  /** Starts the cluster, and prints its kubeconfig. */
  static async open(args: DevArguments, output: Output): Promise<DevEnvironment> {
    const unsetVariables = unsetVariablesWarnings(args.file);
    const mask = new ValueMask();
    const cluster = await DevCluster.start((object) => mask.addStored(object));
    const [probePort, webhookPort] = await Promise.all([freePort(), freePort()]);
    const environment = new DevEnvironment(args, output, {
      cluster,
      mask,
      probePort,
      webhookAddress: `127.0.0.1:${webhookPort}`,
    });
    output.out(`KUBECONFIG=${cluster.kubeconfig}\n`);
    for (const warning of await unsetVariables) environment.warn(warning);
    return environment;
  }

  /** The number of samples that the last start could not apply. */
  get skippedCount(): number {
    return this.#skipped.length;
  }

  warn(message: string): void {
    this.output.err(`k8sop dev: ${message}\n`);
  }

  /** The command's own errors quote those of the operator, and conditions. */
  masked(error: unknown): unknown {
    return error instanceof CommandError ? new CommandError(error.code, this.#mask.output(error.message)) : error;
  }

  /** Starts the operator as it is saved now, and checks its types. */
  async startOperator(): Promise<OperatorProcess> {
    const { file, inspectPort } = this.#args;
    this.sources.add(resolve(file));
    await this.sources.addSourceFolder(resolve(file));
    this.#log = new ReconcileLog(this.#mask, this.#log);
    const operator = OperatorProcess.start(file, this.#log, {
      env: {
        KUBECONFIG: this.cluster.operatorKubeconfig,
        K8SOP_PROBE_PORT: `${this.probePort}`,
        K8SOP_WEBHOOK_ADDRESS: this.#webhookAddress,
        POD_NAME: 'operator-0',
      },
      onLoaded: (loaded) => this.sources.add(loaded),
      output: this.output,
      inspectPort,
      prepare: (manifests, start) => this.#prepare(manifests, start),
    });
    this.#types.start();
    return operator;
  }

  /** Prints the reconciled objects and their children. */
  async printTree(): Promise<void> {
    const { cluster } = this;
    const hasColor = process.stdout.isTTY && process.stdout.hasColors();
    const tree = objectTree(await cluster.customResources(), await cluster.builtInObjects(), hasColor, (object) =>
      this.#log.lastOf(cluster.resourceOf(object), object.metadata),
    );
    this.output.out(tree === '' ? 'the cluster has no custom resource, and no object was reconciled\n' : tree);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#types[Symbol.dispose]();
    this.sources[Symbol.dispose]();
    await this.cluster[Symbol.asyncDispose]();
  }

  async #prepare(manifests: readonly KubeObject[], start: () => Promise<void>): Promise<void> {
    for (const sample of await this.#args.samples.files()) this.sources.add(sample);
    const crds = manifests.filter(isCrd);
    for (const { apiVersion, kind } of await this.cluster.removeReplacedKinds(crds)) {
      this.output.out(`the operator no longer defines ${apiVersion} ${kind}; deleted its CRD and objects\n`);
    }
    await this.cluster.prepare(withWebhookAddress(manifests, this.#webhookAddress));
    if (webhookVariables(manifests) !== undefined) await start(); // the samples pass through the webhooks
    await this.#applySamples(crds);
  }

  async #applySamples(crds: readonly KubeObject[]): Promise<void> {
    const { samples } = this.#args;
    const apply = (object: KubeObject): Promise<void> => {
      this.#mask.addSample(object);
      return this.cluster.applySample(object);
    };
    const earlier = samples.objects;
    this.#skipped = await samples.apply(crds, apply, (message) => this.warn(message));
    for (const problem of this.#skipped) this.warn(problem);
    for (const object of await leftBehind(earlier, samples.objects, this.cluster))
      this.warn(`${titleOf(object)} is no longer among the samples, and stays in the cluster; delete it with kubectl`);
  }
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

async function freePort(): Promise<number> {
  const server = createServer().listen(0, '127.0.0.1');
  await once(server, 'listening');
  const address = server.address();
  server.close();
  return typeof address === 'object' && address !== null ? address.port : 0;
}
