/** The one implementation of `NodeApi`. `RaftNodeManager` calls it directly, and an operator through `RaftThread`. */
import { RaftError } from '@k8sop/raft-core';
import type { Departure } from '../departure/departure.ts';
import type { NodeApi } from '../protocol/node-api.ts';
import { nodeReport } from '../protocol/node-report.ts';
import { listedIds, type RaftSettings } from '../settings/raft-settings.ts';
import type { RaftNode } from './raft-node.ts';

/** @param signal ends the calls in progress. */
export function localNode(node: RaftNode, settings: RaftSettings, signal: AbortSignal): NodeApi {
  let departure: Departure | undefined;
  const begun = (): Departure => {
    if (departure === undefined) throw new RaftError('RAFT_INVALID_INPUT', 'call beginDeparture first');
    return departure;
  };
  return {
    start: async (bootstrap) => {
      await node.start(bootstrap);
      // A restored node campaigns only after it has found no other cluster among its peers.
      if (node.storage.isRestored) await node.enter({ contacts: listedIds(settings) ?? [], signal });
    },
    restart: (bootstrap) => node.restart(bootstrap),
    discard: () => node.discard(),
    memberState: async () => node.memberState(),
    identify: (id, limitMs) => node.identify(id, limitMs, signal),
    ask: (contact, cluster) => node.ask(contact, signal, cluster),
    report: async (leaseMs) => nodeReport(settings, node.driver.status(), node.driver.identity, leaseMs),
    confirm: async () => void (await node.driver.readIndex({ signal, byQuorum: true })),
    confirmVoters: (voters) => node.confirmVoters(voters),
    setReplicas: async (replicas) => node.setReplicas(replicas),
    setCannotWork: async (cannotWork) => node.setCannotWork(cannotWork),
    transfer: (work) => node.transferLeadership({ work, signal }),
    beginStopping: async () => node.beginStopping(),
    beginDeparture: async (storage, work) => {
      departure ??= node.depart({ storage, work, signal });
    },
    reportWorkStopped: async () => await begun().reportWorkStopped(),
    finishDeparture: async () => {
      const { transferred, left } = await begun().finish();
      return { transferred, left };
    },
  };
}
