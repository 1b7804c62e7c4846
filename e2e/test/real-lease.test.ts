/** The Lease election against a real kube-apiserver. */
import { LeaderElection, LeaseElection } from '@k8sop/operator';
import { HttpKubeClient, noMetrics, openClusterAuth, silentLogger, systemClock } from '@k8sop/runtime';
import { expect, it } from 'vitest';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const leases = { apiVersion: 'coordination.k8s.io/v1', kind: 'Lease', plural: 'leases', namespaced: true };
const key = { namespace: 'default', name: 'op' };

it('a Lease stays with its holder when a user edits or deletes it, and passes on when it is released', async ({
  signal,
}) => {
  await using plane = await sharedControlPlane();
  const auth = await openClusterAuth({ kubeconfig: plane.kubeconfig, logger: silentLogger });
  await using client = new HttpKubeClient({ auth });
  const ports = { client, clock: systemClock, logger: silentLogger, metrics: noMetrics };
  const election = new LeaseElection(key.name).namespace(key.namespace).duration('8s');
  const spec = async (): Promise<Record<string, unknown>> => ({
    ...((await client.get(leases, key, { signal })) as { spec?: object } | undefined)?.spec,
  });
  const eventually = { timeout: 20_000 };

  await using firstOpen = await election.open(ports);
  await using first = new LeaderElection(firstOpen.gate);
  await first.waitForLeadership({ signal });
  await using secondOpen = await election.open(ports);
  await using second = new LeaderElection(secondOpen.gate);
  await expect.poll(() => secondOpen.readyChecks?.[0]?.check(), eventually).toEqual({ ok: true });

  const { holderIdentity } = await spec();
  for (const edit of [
    () => client.mergePatch(leases, key, { metadata: { annotations: { a: 'b' } } }, { signal }),
    () => client.mergePatch(leases, key, { spec: { holderIdentity: '' } }, { signal }),
    () => client.mergePatch(leases, key, { spec: { holderIdentity: null } }, { signal }),
    () => client.mergePatch(leases, key, { spec: null }, { signal }),
    () => client.delete(leases, key, { signal }),
  ]) {
    const { renewTime } = await spec();
    await edit();
    const renewed = {
      holderIdentity,
      leaseTransitions: 1,
      renewTime: expect.not.stringContaining(String(renewTime)),
    };
    await expect.poll(spec, eventually).toMatchObject(renewed);
    expect(second.isLeader).toBe(false);
  }

  await first[Symbol.asyncDispose]();
  expect((await second.waitForLeadership({ signal })).term).toBe(2);
  await second[Symbol.asyncDispose]();
  expect(await spec()).toMatchObject({ holderIdentity: '', leaseDurationSeconds: 1 });
}, 120_000);
