/** The number of pods on each node, and the sum of their resource requests. */
import type { V1Pod } from '@k8sop/builders/k8s/core/v1';
import { type Amounts, podTotals, sum } from '../../schema/builtin/pod/pod-totals.ts';
import { quantityOf } from '../../schema/rules/quantity-checks.ts';
import type { JsonObject } from '../../store/kube-object.ts';
import { hasEnded } from '../pod-state.ts';

export interface NodeLoad {
  readonly pods: number;
  readonly requests: Amounts;
}

const idle: NodeLoad = { pods: 0, requests: new Map() };

export class NodeLoads {
  readonly #places = new Map<string, { readonly node: string; readonly requests: Amounts }>();
  readonly #loads = new Map<string, NodeLoad>();

  of(node: string): NodeLoad {
    return this.#loads.get(node) ?? idle;
  }

  /** Records the node that a pod is on. */
  note(key: string, { spec, status }: V1Pod): void {
    const node = spec?.nodeName;
    if (node === undefined || hasEnded(status?.phase)) this.remove(key);
    else if (this.#places.get(key)?.node !== node) {
      this.remove(key);
      const requests = requestsOf(spec);
      this.#places.set(key, { node, requests });
      this.#add(node, 1, requests);
    }
  }

  remove(key: string): void {
    const place = this.#places.get(key);
    if (place === undefined) return;
    this.#places.delete(key);
    const returned = [...place.requests].map(([name, value]) => [name, { ...value, amount: -value.amount }] as const);
    this.#add(place.node, -1, new Map(returned));
  }

  clear(): void {
    this.#places.clear();
    this.#loads.clear();
  }

  #add(node: string, pods: number, requests: Amounts): void {
    const load = this.of(node);
    this.#loads.set(node, { pods: load.pods + pods, requests: sum(load.requests, requests) });
  }
}

const onePod: Amounts = new Map([['pods', quantityOf('1')]]);

/** Each pod also requests one of the node's allocatable `pods`. */
export function requestsOf(spec: V1Pod['spec']): Amounts {
  return sum(podTotals((spec ?? {}) as unknown as JsonObject, 'requests'), onePod);
}
