/**
 * What a node without a log, or a restored node at its first start, does about its contacts' responses. Pure.
 *
 * A cluster's id is derived from the uuids of all its initial members. So they agree on it without a coordinator, and a replaced
 * disk cannot bootstrap that cluster again. A majority of empty nodes is not enough: one wiped node and one that never started are
 * such a majority.
 */
import { type Configuration, configurationOf, encodeConfiguration } from '../configuration.ts';
import type { PeerIdentity } from '../hello.ts';
import { type NodeId, noNode } from '../ids.ts';
import type { IdentifyAnswer } from '../ports/transport.ts';
import type { ClusterName } from './own-cluster.ts';

export interface EnterFacts {
  readonly own: PeerIdentity;
  readonly initialMembers: readonly NodeId[];
  readonly responses: readonly IdentifyAnswer[];
  /** The contacts and initial members that did not respond. */
  readonly unreachable: readonly NodeId[];
}

interface NewCluster {
  readonly cluster: ClusterName;
  readonly configuration: Configuration;
}

export type EnterStep =
  | ({ readonly type: 'bootstrap' } & NewCluster)
  /** `isInitialVoter`: the others were faster to bootstrap, and their configuration has this storage already. */
  | {
      readonly type: 'join';
      readonly cluster: ClusterName;
      readonly leaderId: NodeId;
      readonly isInitialVoter: boolean;
    }
  | { readonly type: 'lead' }
  | { readonly type: 'wait' | 'reject'; readonly reason: string };

/** A learner never campaigns, so it names a lost leader forever. That counts only for this many vote promises. */
const silentAfterPromises = 8;

export function stepOfEmptyNode(facts: EnterFacts): EnterStep {
  const { own, responses } = facts;
  const planned = plannedCluster(facts);
  if (planned !== undefined && mayBootstrap(facts, planned.cluster)) return { type: 'bootstrap', ...planned };

  const withLeader = responses.filter(hasLeader).sort((a, b) => b.term - a.term);
  const [newest] = withLeader;
  if (newest === undefined) return { type: 'wait', reason: reasonWithoutLeader(facts) };
  const { hello, leaderId } = newest;
  const other = withLeader.find((response) => !isSameCluster(response.hello, hello));
  if (other !== undefined) {
    const clusters = `${describeMember(hello)}, and ${describeMember(other.hello)}`;
    return { type: 'wait', reason: `two clusters have a leader: ${clusters}; stop the members of the wrong cluster` };
  }
  if (belongsElsewhere(own, hello)) {
    const clusters = `${describeMember(hello)}, and this node to ${own.clusterId}`;
    return { type: 'wait', reason: `${clusters}; to join, move this node's data directory aside and restart it` };
  }
  if (leaderId === own.id) return { type: 'wait', reason: 'the other members have yet to elect a new leader' };
  const cluster = { clusterId: hello.clusterId, generation: hello.generation };
  const isInitialVoter = planned !== undefined && isSameCluster(planned.cluster, cluster);
  return { type: 'join', cluster, leaderId, isInitialVoter };
}

/** A member of another cluster that has no leader may be about to elect one, or may be a second restored node. */
export function stepOfRestoredNode({ own, responses }: EnterFacts): EnterStep {
  const foreign = responses.filter(({ hello }) => belongsElsewhere(hello, own));
  const led = foreign.find(hasLeader);
  if (led !== undefined) {
    const reason =
      `this node was restored from a backup, but ${describeMember(led.hello)}, which has a leader. ` +
      "One lost disk needs no restore: move this node's data directory aside, and start it on an empty one. " +
      'To replace that cluster with the backup, stop all its members first';
    return { type: 'reject', reason };
  }
  if (foreign.length === 0) return { type: 'lead' };
  const members = foreign.map(({ hello }) => describeMember(hello)).join(', and ');
  const advice = 'stop all other members, and move their data directories aside';
  return { type: 'wait', reason: `this node was restored from a backup, but ${members}; ${advice}` };
}

/** Undefined unless this node is an initial member, and knows the uuids of all others. */
function plannedCluster({ own, initialMembers, responses }: EnterFacts): NewCluster | undefined {
  const nodes = [own, ...responses.map(({ hello }) => hello)];
  const voters = nodes.filter(({ id }) => initialMembers.includes(id));
  if (!voters.includes(own) || voters.length < initialMembers.length) return undefined;
  const configuration = configurationOf(voters.map(({ id, uuid }) => ({ id, uuid })));
  return { cluster: { clusterId: hashOf(encodeConfiguration(configuration)), generation: 1 }, configuration };
}

function mayBootstrap({ own, responses }: EnterFacts, cluster: ClusterName): boolean {
  if (belongsElsewhere(own, cluster)) return false;
  return responses.every(({ hello, lastIndex }) => lastIndex <= 1 && !belongsElsewhere(hello, cluster));
}

function reasonWithoutLeader({ own, initialMembers, responses, unreachable }: EnterFacts): string {
  const member = responses.find(({ hello }) => hello.clusterId !== '')?.hello;
  if (member !== undefined) {
    const advice =
      'start its other members, or restore a backup if a majority of its disks is lost. ' +
      'If it has never had a leader, stop all nodes, move their data directories aside, and start them with the same initial members';
    return `${describeMember(member)}, which has no leader; ${advice}`;
  }
  if (own.clusterId !== '') {
    const advice = "start its members, or move this node's data directory aside if their disks are lost";
    return `no other member of cluster ${own.clusterId} responds; ${advice}`;
  }
  const missing = unreachable.filter((id) => initialMembers.includes(id));
  if (missing.length === 0) return 'no member of a cluster responds; start the members';
  return `no member of a cluster responds, and a new cluster needs all initial members; start node ${missing.join(' and node ')}`;
}

function hasLeader({ leaderId, leaderSeenMsAgo, hello }: IdentifyAnswer): boolean {
  return leaderId !== noNode && leaderSeenMsAgo <= silentAfterPromises * hello.promiseMs;
}

function belongsElsewhere(node: ClusterName, cluster: ClusterName): boolean {
  return node.clusterId !== '' && !isSameCluster(node, cluster);
}

function isSameCluster(a: ClusterName, b: ClusterName): boolean {
  return a.clusterId === b.clusterId && a.generation === b.generation;
}

function describeMember({ id, clusterId }: PeerIdentity): string {
  return `node ${id} belongs to cluster ${clusterId}`;
}

/** FNV-1a with 64 bits, in hex. Initial members of different releases must compute the same value. */
function hashOf(bytes: Uint8Array): string {
  let hash = 0xcbf29ce484222325n;
  for (const byte of bytes) hash = BigInt.asUintN(64, (hash ^ BigInt(byte)) * 0x100000001b3n);
  return hash.toString(16).padStart(16, '0');
}
