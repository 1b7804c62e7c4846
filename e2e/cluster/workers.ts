/** The two nodes without the control plane. They run only the pods of the one scenario that has opened them. */
import assert from 'node:assert/strict';
import type { Cluster } from './cluster.ts';
import type { Install } from './install.ts';
import { until } from './shell.ts';

interface Node {
  readonly spec: { readonly taints?: readonly { readonly key: string }[] };
}

export const controlPlaneNode = 'node1';
export const workerNodes = ['node2', 'node3'] as const;
export const allNodes = [controlPlaneNode, ...workerNodes] as const;

export class Workers implements AsyncDisposable {
  readonly #cluster: Cluster;

  private constructor(cluster: Cluster) {
    this.#cluster = cluster;
  }

  /** Lets the pods of the install onto all nodes. The disposal undoes every fault. */
  static async open({ cluster, name }: Install): Promise<Workers> {
    const workers = new Workers(cluster);
    await cluster.kubectl('annotate', 'namespace', name, 'scheduler.alpha.kubernetes.io/node-selector=');
    await workers.#untilTaints(allNodes, (keys) => keys.length === 0);
    return workers;
  }

  /** Undoes the faults of an earlier run. */
  static async reset(cluster: Cluster): Promise<void> {
    await new Workers(cluster)[Symbol.asyncDispose]();
  }

  /** Freezes the node's processes and drops its packets. */
  async lose(node: string): Promise<void> {
    await this.#run(node, 'lose');
  }

  /** Drops the packets of the node and its pods, from and to that TCP port. */
  async block(node: string, port: number): Promise<void> {
    await this.#run(node, 'block', `${port}`);
  }

  /** Undoes `lose` and `block`, and waits until Kubernetes has noticed. */
  async restore(node: string): Promise<void> {
    await this.#run(node, 'restore');
    await this.#untilTaints([node], (keys) => !keys.some((key) => /unreachable|not-ready/.test(key)));
  }

  /** Waits until Kubernetes has noticed that the node does not report. */
  async unreachable(node: string): Promise<void> {
    await this.#untilTaints([node], (keys) => keys.includes('node.kubernetes.io/unreachable'));
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const node of workerNodes) {
      await this.restore(node);
      await this.#cluster.kubectl('patch', 'node', node, '--patch={"spec":{"taints":null}}');
    }
    await this.#cluster.kubectl('uncordon', ...allNodes);
  }

  #run(node: string, ...args: readonly string[]): Promise<string> {
    return (this.#cluster.options.node ?? assert.fail('an existing cluster has no workers')).worker(node, ...args);
  }

  async #untilTaints(nodes: readonly string[], check: (keys: readonly string[]) => boolean): Promise<void> {
    for (const node of nodes) {
      const holds = async (): Promise<boolean> => {
        const { spec } = await this.#cluster.json<Node>('GET', `/api/v1/nodes/${node}`);
        return check((spec.taints ?? []).map(({ key }) => key));
      };
      await until(`the taints of ${node} satisfy ${check.toString()}`, holds, this.#cluster.options.signal);
    }
  }
}
