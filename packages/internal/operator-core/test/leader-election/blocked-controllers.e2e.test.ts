/** Replicas whose controllers cannot reconcile, as after a rollout that needs a CRD which is not installed. */
import { customResource } from '@k8sop/builders/crd';
import { type Election, LeaseElection, RaftConfig } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { Type } from 'typebox';
import { it, vi } from 'vitest';
import { freePorts } from '../../../../raft-grpc/test/free-ports.ts';
import { RunningOperator } from '../running-operator.ts';
import { paths, TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

/** Each replica has its own kind, so the test decides which one can reconcile. */
const kindOf = (ordinal: number) =>
  customResource({ group: 'example.com', version: 'v1', kind: `Thing${ordinal}`, spec: Type.Object({}) });

async function raftElections(): Promise<(ordinal: number) => Election> {
  const peers = Object.fromEntries((await freePorts(3)).map((port, ordinal) => [ordinal, `127.0.0.1:${port}`]));
  return (ordinal) => new RaftConfig('things').namespace('default').host('127.0.0.1').nodeId(ordinal).peers(peers);
}

it.concurrent.for([
  { by: 'a Lease', elections: async () => () => new LeaseElection('things').namespace('default') },
  { by: 'Raft', elections: raftElections },
])(
  'a leader elected by $by that cannot reconcile fails /leader, and leadership moves to the only replica that can',
  { timeout: 120_000 },
  async ({ elections }, { expect }) => {
    await using cluster = await TestCluster.start();
    const electionOf = await elections();
    const launch = (ordinal: number): RunningOperator =>
      RunningOperator.launch(
        cluster.kubeconfig,
        Operator.for(kindOf(ordinal))
          .reconcile(async () => {})
          .probes({ port: 0, host: '127.0.0.1' })
          .withLeaderElection(electionOf(ordinal)),
      );
    await using first = launch(0);
    await using second = launch(1);
    await using third = launch(2);
    const replicas = [first, second, third];
    const blocked = await vi.waitFor(async () => {
      const probes = await Promise.all(replicas.map((replica) => replica.probe('/leader')));
      const ordinal = probes.findIndex(({ text }) => text.includes('no controller can reconcile'));
      expect(probes[ordinal]?.status).toBe(503);
      return ordinal;
    }, 30_000);
    expect((await replicas[blocked]?.probe('/metrics'))?.text).toMatch(/^leader_election_master_status\{.*\} 0$/m);
    const able = (blocked + 2) % 3; // with Raft, the last to receive leadership
    await cluster.create(paths.crds, kindOf(able).crd());
    await expect.poll(() => replicas[able]?.probe('/leader'), { timeout: 80_000 }).toMatchObject({ status: 200 });
  },
);
