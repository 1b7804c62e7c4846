/** Processes with one `POD_NAME` in one network namespace stand for the starts of a container. They use the default election. */
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { nodeArguments } from '../../../../../e2e/harness/package-sources.ts';
import { Replica } from '../../../../../e2e/harness/replica.ts';
import { TestCluster } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

const command = [...nodeArguments, join(import.meta.dirname, '../fixtures/default-replica.ts')];
const leasePath = '/apis/coordination.k8s.io/v1/namespaces/default/leases/op';

function start({ kubeconfig }: TestCluster, pod: string): Replica {
  const env = { KUBECONFIG: kubeconfig, K8SOP_LEASE: 'op', POD_NAME: pod, POD_NAMESPACE: 'default' };
  const replica = new Replica({ ordinal: 0, command, env });
  onTestFinished(() => replica[Symbol.asyncDispose]());
  replica.start();
  return replica;
}

describe.runIf(process.platform === 'linux')('on Linux', { timeout: 120_000 }, () => {
  it('the only replica releases the Lease of its killed process before its caches are filled', async () => {
    await using cluster = await TestCluster.start();
    const pod = randomUUID();
    const killed = start(cluster, pod);
    await killed.leads();
    await killed.stop('SIGKILL');

    const failingLists = cluster.api.inject({ verb: 'list', resource: 'namespaces' }, { status: 500 });
    const restarted = start(cluster, pod);
    await restarted.logged(({ msg }) => msg === 'lease: released on behalf of an earlier process of this pod');
    failingLists.remove();
    await restarted.leads();
    expect(await cluster.get(leasePath)).toMatchObject({ spec: { leaseTransitions: 2 } });
  });

  it('a frozen holder keeps its Lease beside a second process in its pod', async () => {
    await using cluster = await TestCluster.start();
    const pod = randomUUID();
    const frozen = start(cluster, pod);
    await frozen.leads();
    frozen.signal('SIGSTOP');

    const second = start(cluster, pod);
    const { msg } = await second.logged((line) => line.msg.startsWith('lease: '));
    expect(msg).toBe('lease: another replica holds it');
    expect(await cluster.get(leasePath)).toMatchObject({ spec: { leaseTransitions: 1, leaseDurationSeconds: 15 } });
  });
});
