/**
 * The accepted hellos, to distinguish two processes on copies of one disk. They are compared only within one id: mutual
 * TLS proves a node's id but not its uuid, so a node that claims another's uuid must not displace it. Bounded: the
 * least recently seen entry is evicted first.
 */
import { cloneProblem, type Hello, helloProblem, type NodeId, RaftError, type RaftErrorCode } from '@k8sop/raft-core';

const maxNodes = 256;
/** A replaced disk has a new uuid, which is rare. */
const maxUuidsPerNode = 8;

export class HelloRegistry {
  readonly #nodeName: (id: NodeId) => string;
  /** By id, then by uuid. A combined string key would be too slow, because every message is checked here. */
  readonly #seen = new Map<NodeId, Map<string, Hello>>();

  /** `nodeName`: a node's name in errors. */
  constructor(nodeName: (id: NodeId) => string) {
    this.#nodeName = nodeName;
  }

  /** @throws `RAFT_WRONG_CLUSTER` with the rule that the hello breaks; `RAFT_STORAGE_CLONED` for a copy's. */
  accept(own: Hello, theirs: Hello): Hello {
    this.assertCurrent(theirs);
    this.#assert('RAFT_WRONG_CLUSTER', theirs, helloProblem(own, theirs, undefined));
    const ofNode = this.#seen.get(theirs.id) ?? new Map<string, Hello>();
    remember(ofNode, theirs.uuid, theirs, maxUuidsPerNode);
    remember(this.#seen, theirs.id, ofNode, maxNodes);
    return theirs;
  }

  /**
   * Rechecks an accepted hello while its stream is open: a process on a copy of the storage with a higher start count
   * displaces it.
   * @throws `RAFT_STORAGE_CLONED`.
   */
  assertCurrent(theirs: Hello): void {
    const seen = this.#seen.get(theirs.id)?.get(theirs.uuid);
    if (seen === theirs) return;
    this.#assert('RAFT_STORAGE_CLONED', theirs, cloneProblem(theirs, seen));
  }

  #assert(code: RaftErrorCode, { id }: Hello, problem: string | undefined): void {
    if (problem !== undefined) throw new RaftError(code, `${this.#nodeName(id)} ${problem}`);
  }
}

/** Sets the newest entry; beyond `limit` the oldest entry is evicted. */
function remember<K, V>(entries: Map<K, V>, key: K, value: V, limit: number): void {
  entries.delete(key);
  entries.set(key, value);
  if (entries.size <= limit) return;
  for (const oldest of entries.keys()) {
    entries.delete(oldest);
    break;
  }
}

/** True when the hello must be resent, because a field that the peer checks or uses has changed. */
export function helloChanged(a: Hello, b: Hello): boolean {
  return a.clusterId !== b.clusterId || a.generation !== b.generation || a.promiseMs !== b.promiseMs;
}
