/**
 * May a storage that asks to join replace the silent member of its ordinal? That member may only be restarting, and the request may come
 * from the machine that it has replaced. The list of peers, or DNS, decides which machine has the ordinal.
 */
import type { Member } from '@k8sop/raft-core';
import type { GrpcTransport } from '@k8sop/raft-grpc';
import { identifyPeer } from './peer-requests.ts';

/** Both requests, and the wait for the member's silence, fit into the 5 s of a request to join. */
const limitMs = 1_900;

export async function mayReplace(
  transport: GrpcTransport,
  { id, uuid }: Member,
  signal: AbortSignal,
): Promise<boolean> {
  const reached = await identifyPeer(transport, id, { limitMs, signal });
  // An empty storage is no old disk, so a new pod need not wait for DNS.
  if (reached?.hello.uuid === uuid && reached.empty) return true;
  const byDiscovery = { identify: transport.identifyByDiscovery.bind(transport) };
  const discovered = await identifyPeer(byDiscovery, id, { limitMs, signal });
  return discovered?.hello.uuid === uuid;
}
