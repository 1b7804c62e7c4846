/**
 * Where peers are. A pod that restarts has a new address long before DNS forgets the old one, so nodes tell each other: each its
 * own, and those at which it reaches others. Discovery answers for peers of which nothing was told, and takes turns with what was
 * told once that has failed: neither is certain to be the newer one.
 */
import { isIP, isIPv4, isIPv6 } from 'node:net';
import { networkInterfaces } from 'node:os';
import type { NodeId, PeerAddress, PeerDiscovery } from '@k8sop/raft-core';

export interface NodeAddress extends PeerAddress {
  readonly id: NodeId;
}

/** Addresses that are taken from one source, and the highest node among them. */
const maxAddresses = 64;
const maxNodeId = 2 ** 31;

/** Those that peers can be told. Others are left out, whether a peer named them or a file: discovery knows addresses, too. */
export function usableAddresses(
  told: readonly (PeerAddress & { readonly id: number | bigint })[],
): readonly NodeAddress[] {
  return told
    .slice(0, maxAddresses)
    .map(({ id, host, port }) => ({ id: Number(id), host, port }))
    .filter(({ id, host, port }) => isUpTo(maxNodeId, id) && isUpTo(65_535, port) && (host === '' || isIP(host) !== 0));
}

function isUpTo(most: number, value: number): boolean {
  return Number.isInteger(value) && value > 0 && value <= most;
}

interface Peer {
  told: PeerAddress | undefined;
  /** A connect to the address that was told has failed since. */
  failed: boolean;
  /** The address that was given out last; undefined while discovery is being asked. */
  tried: PeerAddress | undefined;
}

export class PeerAddresses {
  readonly #discovery: PeerDiscovery;
  readonly #changed: (known: readonly NodeAddress[]) => void;
  readonly #peers = new Map<NodeId, Peer>();

  constructor(discovery: PeerDiscovery, changed: (known: readonly NodeAddress[]) => void = () => {}) {
    this.#discovery = discovery;
    this.#changed = changed;
  }

  /** Undefined while the address is not known. */
  async resolve(id: NodeId, { signal }: { readonly signal: AbortSignal }): Promise<PeerAddress | undefined> {
    const peer = this.#peer(id);
    const { told, failed, tried } = peer;
    peer.tried = undefined;
    const usesTold = told !== undefined && !(failed && isSame(tried, told));
    const address = usesTold ? told : ((await this.#discovery.resolve(id, { signal })) ?? peer.told);
    peer.tried = address;
    return address;
  }

  /** The address that was given out last did not work. */
  failed(id: NodeId): void {
    const peer = this.#peer(id);
    if (isSame(peer.tried, peer.told)) peer.failed = true;
    this.#discovery.refresh(id);
  }

  /**
   * Takes a peer's own word, and another node's for a peer of which nothing better is known.
   * @returns true when this is not the address that is being tried.
   */
  learn({ id, host, port }: NodeAddress, firstHand: boolean): boolean {
    const peer = this.#peer(id);
    if (!firstHand && peer.told !== undefined && !peer.failed) return false;
    const isNew = !isSame(peer.told, { host, port });
    peer.told = { host, port };
    peer.failed = false;
    if (isNew) this.#changed(this.known);
    return !isSame(peer.tried, peer.told);
  }

  /** Whether this node has looked for the peer, and no address that a node reported works. */
  lacks(id: NodeId): boolean {
    const peer = this.#peers.get(id);
    return peer !== undefined && (peer.told === undefined || peer.failed);
  }

  /** What other nodes may be told. */
  get known(): readonly NodeAddress[] {
    return [...this.#peers].flatMap(([id, { told, failed }]) =>
      told === undefined || failed ? [] : [{ id, ...told }],
    );
  }

  #peer(id: NodeId): Peer {
    let peer = this.#peers.get(id);
    if (peer === undefined) {
      peer = { told: undefined, failed: false, tried: undefined };
      this.#peers.set(id, peer);
    }
    return peer;
  }
}

/** The address to tell of a socket that listens on `host`; empty where that is any address, or a name. */
export function toldHost(host: string | undefined): string {
  const isAny = host === undefined || host === '0.0.0.0' || host === '::';
  return !isAny && (isIPv4(host) || isIPv6(host)) ? host : '';
}

/** The addresses of this machine or pod, such as the `::6` from which Istio's sidecar connects. */
export function localHosts(): readonly string[] {
  try {
    return Object.values(networkInterfaces()).flatMap((all = []) => all.map(({ address }) => address));
  } catch {
    return []; // some sandboxes deny the system call
  }
}

/** Whether dialling `address` reaches the socket that listens at `own`, whose host is empty when it listens on all of `local`. */
export function leadsTo(own: PeerAddress, address: PeerAddress, local: readonly string[]): boolean {
  return address.port === own.port && (own.host === '' ? local : [own.host]).includes(address.host);
}

/**
 * The IP address of a client given as `address:port`. Undefined for loopback and for `local` addresses: that client is a sidecar, or
 * another process on this machine, and the peer's own address cannot be derived from it.
 */
export function clientHost(client: string, local: readonly string[]): string | undefined {
  const host = client.slice(0, client.lastIndexOf(':')).replace(/^\[(.*)\]$/, '$1');
  const mapped = /^::ffff:(\d+\.\d+\.\d+\.\d+)$/i.exec(host)?.[1] ?? host; // IPv4 on a socket for both
  if (local.includes(mapped.replace(/%.*/, ''))) return undefined; // a link-local address comes with its interface
  if (isIPv4(mapped)) return mapped.startsWith('127.') ? undefined : mapped;
  return isIPv6(mapped) && mapped !== '::1' ? mapped : undefined;
}

function isSame(a: PeerAddress | undefined, b: PeerAddress | undefined): boolean {
  return a !== undefined && b !== undefined && a.host === b.host && a.port === b.port;
}
