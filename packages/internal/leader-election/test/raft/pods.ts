/** Managers as in pods: they find their peers through DNS, and their API server through the environment. Each has a loopback address. */
import { Resolver } from 'node:dns/promises';
import { RaftConfig, RaftNodeManager } from '@k8sop/leader-election';
import { vi } from 'vitest';
import type { NodeGroup } from './node-group.ts';

export const addressOf = (ordinal: number): string => `127.0.0.${10 + ordinal}`;

/** For `beforeEach`. Returns its cleanup. */
export function resolvePodNames(): () => void {
  const notFound = Object.assign(new Error('no such name'), { code: 'ENOTFOUND' });
  vi.spyOn(Resolver.prototype, 'resolveSrv').mockRejectedValue(notFound);
  vi.spyOn(Resolver.prototype, 'resolve6').mockRejectedValue(notFound);
  vi.spyOn(Resolver.prototype, 'resolve4').mockImplementation(async (name) =>
    [...name.matchAll(/^group-(\d+)\./g)].map(([, ordinal]) => addressOf(Number(ordinal))),
  );
  return () => {
    vi.restoreAllMocks();
    vi.unstubAllEnvs();
  };
}

/** @param directory `memory` for a node without one. */
export async function startPod(
  group: NodeGroup,
  ordinal: number,
  directory: string = group.dataDir(ordinal),
  host: string = addressOf(ordinal),
): Promise<void> {
  vi.stubEnv('KUBECONFIG', group.kube.kubeconfig);
  vi.stubEnv('POD_NAME', `group-${ordinal}`);
  const config = new RaftConfig('group')
    .nodeId(RaftNodeManager.nodeIdFromHostname())
    .serviceName('group-raft')
    .namespace('default')
    .host(host)
    .port(group.config(0).settings().port)
    .electionTimeout('500ms');
  const options = { onProblem: (message: string): void => void group.problems.push(message) };
  const node =
    directory === 'memory'
      ? RaftNodeManager.withMemory(config, options)
      : RaftNodeManager.withLevel(config, directory, options);
  group.nodes.set(ordinal, node);
  await node.start();
  await node.bootstrapOrJoin();
}
