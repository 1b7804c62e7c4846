/** TCP links between replicas, or to a server, each through a proxy of this process, so that a replica can be cut off. */
import { TcpProxy } from '../../packages/runtime/test/tcp-proxy.ts';

export class Links implements AsyncDisposable {
  readonly #ports: readonly number[];
  readonly #links: { readonly from: number; readonly to: number; readonly proxy: TcpProxy }[] = [];
  readonly #cut = new Set<number>();

  private constructor(ports: readonly number[]) {
    this.#ports = ports;
  }

  /** @param ports where each replica listens. */
  static async open(ports: readonly number[]): Promise<Links> {
    const links = new Links(ports);
    for (const from of ports.keys()) for (const to of ports.keys()) await links.#proxy(from, to);
    return links;
  }

  /** What a replica needs to reach the others over its links. */
  env(ordinal: number): Readonly<Record<string, string>> {
    const peers = [...this.#ports.keys()].map((to) => `${to}=127.0.0.1:${this.port(ordinal, to)}`).join(',');
    return { K8SOP_RAFT_PEERS: peers, K8SOP_RAFT_PORT: String(this.#ports[ordinal]) };
  }

  /** Where the link between the two begins. */
  port(from: number, to: number): number {
    const link = this.#links.find((one) => one.from === from && one.to === to);
    if (link === undefined) throw new Error(`there is no link from ${from} to ${to}`);
    return link.proxy.port;
  }

  /** Nothing passes from or to this replica any more. */
  cut(ordinal: number): void {
    this.#cut.add(ordinal);
    for (const { from, to, proxy } of this.#links) if (from === ordinal || to === ordinal) proxy.disconnect();
  }

  /** Undoes `cut`. */
  heal(ordinal: number): void {
    this.#cut.delete(ordinal);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await Promise.all(this.#links.map(({ proxy }) => proxy[Symbol.asyncDispose]()));
  }

  async #proxy(from: number, to: number): Promise<void> {
    const proxy = await TcpProxy.forward(() =>
      this.#cut.has(from) || this.#cut.has(to) ? undefined : this.#ports[to],
    );
    this.#links.push({ from, to, proxy });
  }
}
