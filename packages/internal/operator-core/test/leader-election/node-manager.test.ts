import { mkdtemp, readdir, rm } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { customResource } from '@k8sop/builders/crd';
import { RaftConfig, RaftNodeManager } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { nodeIdOf } from '@k8sop/raft-core';
import { openLevelLogStore } from '@k8sop/raft-level';
import { Type } from 'typebox';
import { afterEach, describe, expect, it, onTestFinished, vi } from 'vitest';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';

afterEach(() => vi.unstubAllEnvs());

function configFor(peers: Record<number, string>, ordinal: number): RaftConfig {
  return new RaftConfig('nodes').nodeId(ordinal).peers(peers).host('127.0.0.1').bootstrap('expect');
}

describe('nodes without an operator', () => {
  it('bootstrap one cluster, elect one leader that commits, and transfer leadership on shutdown', async () => {
    const peers = Object.fromEntries((await freePorts(3)).map((port, ordinal) => [ordinal, `127.0.0.1:${port}`]));
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-nodes-'));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    // Three nodes share this thread, and on a busy machine the default lease of 120 ms expires between two assertions.
    const nodes = [0, 1, 2].map((i) =>
      RaftNodeManager.withLevel(configFor(peers, i).electionTimeout('2s'), join(directory, `${i}`)),
    );
    await Promise.all(nodes.map((node) => node.start()));
    await Promise.all(nodes.map((node) => node.bootstrapOrJoin()));
    const signal = AbortSignal.timeout(40_000);
    const leaderOf = (among: RaftNodeManager[]): Promise<RaftNodeManager> =>
      Promise.any(among.map(async (node) => (await node.election.waitForLeadership({ signal }), node)));
    const leader = await leaderOf(nodes);
    await vi.waitFor(
      () => expect(leader.cluster.members().map(({ role }) => role)).toEqual(Array(3).fill('voter')),
      40_000,
    );
    expect(await leader.propose(Buffer.from('command'))).toEqual(new Uint8Array(0));
    expect(() => leader.cluster.followReplicas(Number.NaN)).toThrow('followReplicas(NaN)');
    const followers = nodes.filter((node) => node !== leader);
    await expect(followers[0]?.propose(Buffer.from('x'))).rejects.toMatchObject({ code: 'RAFT_NOT_LEADER' });
    await expect(followers[0]?.election.guard(async () => 1)).rejects.toMatchObject({ code: 'LEADERSHIP_LOST' });
    expect(await leader.election.guard(async ({ term }) => term)).toBe(leader.status().term);
    await leader.shutdown();
    const next = await leaderOf(followers);
    expect(next.election.isLeader).toBe(true);
    await Promise.all(nodes.map((node) => node.shutdown()));
  }, 120_000);

  it('rejoin when followReplicas includes them again', async () => {
    const peers = Object.fromEntries((await freePorts(2)).map((port, ordinal) => [ordinal, `127.0.0.1:${port}`]));
    await using first = RaftNodeManager.withMemory(configFor(peers, 0));
    await using second = RaftNodeManager.withMemory(configFor(peers, 1));
    await Promise.all([first.start(), second.start()]);
    await Promise.all([first.bootstrapOrJoin(), second.bootstrapOrJoin()]);
    await expect.poll(() => second.status().leader).not.toBeNull();
    for (const count of [1, 2]) {
      for (const node of [first, second]) node.cluster.followReplicas(count);
      await expect.poll(() => first.cluster.members()).toHaveLength(count);
    }
  }, 120_000);

  it('form a cluster when bootstrapOrJoin is retried after a timeout', async () => {
    const peers = Object.fromEntries((await freePorts(2)).map((port, ordinal) => [ordinal, `127.0.0.1:${port}`]));
    await using first = RaftNodeManager.withMemory(configFor(peers, 0));
    await using second = RaftNodeManager.withMemory(configFor(peers, 1));
    await Promise.all([first.start(), second.start()]);
    await expect(first.bootstrapOrJoin({ signal: AbortSignal.timeout(100) })).rejects.toThrow('timeout');
    await Promise.all([first.bootstrapOrJoin(), second.bootstrapOrJoin()]);
    expect(first.cluster.members()).toHaveLength(2);
  }, 60_000);

  it('release their directory before shutdown resolves, also during the start', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-nodes-'));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    const node = RaftNodeManager.withLevel(configFor({ 0: '127.0.0.1:1' }, 0), directory);
    const started = node.start();
    await node.shutdown();
    await started;
    await expect(
      openLevelLogStore({ directory }).then((store) => store[Symbol.asyncDispose]()),
    ).resolves.toBeUndefined();
  });

  it('shut down although guarded work awaits a second shutdown', async ({ signal }) => {
    const [port] = await freePorts(1);
    const node = RaftNodeManager.withMemory(configFor({ 0: `127.0.0.1:${port}` }, 0));
    await node.start();
    await node.bootstrapOrJoin();
    await node.election.waitForLeadership({ signal });
    const work = node.election.guard(async (leadership) => {
      await new Promise((resolve) => leadership.signal.addEventListener('abort', resolve));
      await node.shutdown();
    });
    const [shutdown] = await Promise.allSettled([node.shutdown(), work]);
    expect(shutdown.status).toBe('fulfilled');
  });

  it('complete a bootstrap that a crash interrupted', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-nodes-'));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    const signal = AbortSignal.timeout(40_000);
    const clusterId = '00000000-0000-4000-8000-00000000cafe';
    const store = await openLevelLogStore({ directory });
    await store.saveCluster({ clusterId, generation: 1 }, { signal });
    await store[Symbol.asyncDispose]();
    const [port = 0] = await freePorts(1);
    await using node = RaftNodeManager.withLevel(configFor({ 0: `127.0.0.1:${port}` }, 0), directory);
    await node.start();
    await node.bootstrapOrJoin();
    await node.election.waitForLeadership({ signal });
    expect(await node.propose(Buffer.from('command'))).toEqual(new Uint8Array(0));
  }, 60_000);

  it('name the missing setting if they have neither a client nor a static bootstrap', async () => {
    await using node = RaftNodeManager.withMemory(new RaftConfig('nodes').nodeId(0).peers({ 0: '127.0.0.1:1' }));
    await node.start();
    await expect(node.bootstrapOrJoin()).rejects.toThrow(
      "pass a client to bootstrapOrJoin, or configure .peers(…) and .bootstrap('expect')",
    );
  });
});

describe('a node that has failed', () => {
  it('is still closed by shutdown, which releases its storage and port', async () => {
    const [port = 0] = await freePorts(1);
    const config = configFor({ 0: `127.0.0.1:${port}` }, 0);
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-nodes-'));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    const failed = Promise.withResolvers<Error>();
    const stateMachine = {
      apply: async (): Promise<never> => {
        throw new Error('no such command');
      },
      async *snapshot(): AsyncGenerator<Uint8Array> {},
      restore: async (): Promise<void> => {},
    };
    const node = RaftNodeManager.withLevel(config, directory, { stateMachine, onFailure: failed.resolve });
    await node.start();
    await node.bootstrapOrJoin();
    await node.election.waitForLeadership({ signal: AbortSignal.timeout(40_000) });
    await node.propose(Buffer.from('x')).catch(() => {}); // the state machine throws, and the node fails
    const error = await failed.promise;
    await expect(node.election.waitForLeadership({ signal: AbortSignal.timeout(40_000) })).rejects.toBe(error);
    await node.shutdown();
    await using again = RaftNodeManager.withLevel(config, directory);
    await again.start();
    await again.bootstrapOrJoin();
    expect(again.port).toBe(port);
  }, 60_000);
});

describe.each([undefined as never, ''])('withLevel with the directory %j', (dataDir) => {
  const config = configFor({ 0: '127.0.0.1:1' }, 0);

  it('throws if none is configured', () => {
    expect(() => RaftNodeManager.withLevel(config, dataDir)).toThrow(/dataDir is .*; pass a directory/);
  });

  it('uses the configured one', async () => {
    const directory = await mkdtemp(join(tmpdir(), 'k8sop-nodes-'));
    onTestFinished(() => rm(directory, { recursive: true, force: true }));
    await using node = RaftNodeManager.withLevel(config.dataDir(directory), dataDir);
    await node.start();
    expect(await readdir(directory)).toContain('log');
  });
});

describe('an omitted setting', () => {
  it('is derived from the pod, or has its documented default', () => {
    vi.stubEnv('POD_NAME', 'my-operator-2');
    vi.stubEnv('POD_NAMESPACE', 'prod');
    vi.stubEnv('K8SOP_RAFT_TLS_DIR', '/tls');
    expect(new RaftConfig('my-cluster').serviceName('my-operator-headless').settings()).toMatchObject({
      clusterName: 'my-cluster',
      id: nodeIdOf(2),
      set: 'my-operator',
      service: 'my-operator-headless',
      namespace: 'prod',
      port: 8080,
      dataDir: undefined,
      onCorruptStorage: 'rejoin',
      tls: { mode: 'mtls' },
      electionTimeoutMs: 150,
      heartbeatMs: 30,
      takeoverGraceMs: 0,
      maxVoters: 5,
      bootstrap: 'record',
      peers: undefined,
    });
  });

  it('environment variables override the port, peers and data directory in the code', () => {
    vi.stubEnv('K8SOP_RAFT_PORT', '9000');
    vi.stubEnv('K8SOP_RAFT_PEERS', '0=10.0.0.1:9000,1=10.0.0.2:9000');
    vi.stubEnv('K8SOP_RAFT_DATA_DIR', '/data/raft');
    const config = configFor({ 1: '127.0.0.1:7000' }, 1).port(7000).dataDir('/elsewhere');
    expect(config.settings()).toMatchObject({
      port: 9000,
      peers: { 0: '10.0.0.1:9000', 1: '10.0.0.2:9000' },
      dataDir: '/data/raft',
    });
  });
});

describe('the ordinal of a pod', () => {
  it('comes from its name', () => {
    vi.stubEnv('POD_NAME', 'my-operator-2');
    expect(RaftNodeManager.nodeIdFromHostname()).toBe(2);
    vi.stubEnv('POD_NAME', 'laptop');
    expect(() => RaftNodeManager.nodeIdFromHostname()).toThrow(expect.objectContaining({ code: 'POD_NAME_INVALID' }));
  });

  it('can be passed to RaftConfig as in the documentation', () => {
    vi.stubEnv('POD_NAME', 'my-operator-2');
    const WebApp = customResource({ group: 'example.com', version: 'v1', kind: 'WebApp', spec: Type.Object({}) });
    const operator = Operator.for(WebApp)
      .reconcile(async () => {})
      .withLeaderElection(
        new RaftConfig('my-cluster')
          .nodeId(RaftNodeManager.nodeIdFromHostname())
          .serviceName('my-operator-headless')
          .namespace('default'),
      );
    expect(operator).toBeInstanceOf(Operator);
  });
});
