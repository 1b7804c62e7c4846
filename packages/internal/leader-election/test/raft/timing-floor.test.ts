import { RaftConfig } from '@k8sop/leader-election';
import { configurationOf } from '@k8sop/raft-core';
import { expect, it } from 'vitest';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';
import { KvStateMachine } from '../../src/raft/node/kv-state-machine.ts';
import { RaftNode } from '../../src/raft/node/raft-node.ts';

it('prefers the configured election timeout to a shorter one in the log', async () => {
  const [port] = await freePorts(1);
  const config = new RaftConfig('nodes').nodeId(0).peers({ 0: `127.0.0.1:${port}` });
  const settings = config.host('127.0.0.1').bootstrap('expect').electionTimeout('1s').settings();
  const problems: unknown[] = [];
  await using node = await RaftNode.open(settings, {
    stateMachine: new KvStateMachine(),
    leadership: { lease: () => {}, revoke: () => {} },
    problem: (message) => problems.push(message),
    failed: (error) => problems.push(error),
    record: async () => undefined,
  });
  const configuration = configurationOf([{ id: settings.id, uuid: node.storage.identity.uuid }]);
  await node.start({ clusterId: 'nodes', generation: 1, configuration });
  await expect.poll(() => node.status()?.role, { timeout: 20_000 }).toBe('leader');
  await node.driver.changeTiming({ electionTimeoutMs: 600, heartbeatMs: 120 });
  const configured = { electionTimeoutMs: 1_000, heartbeatMs: settings.heartbeatMs };
  expect(node.status()?.timing).toEqual(configured);
  expect(problems).toEqual([]);
});
