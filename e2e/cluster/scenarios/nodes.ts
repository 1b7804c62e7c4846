/** What happens to the nodes under an operator with webhooks, with a Lease and with Raft. Each node has one replica. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { procedure } from '../../harness/procedure.ts';
import { during, type Election, type Tool } from '../database.ts';
import { type Install, isReady, type Pod } from '../install.ts';
import { deployRaft, membership, replaceDisk } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { limitSeconds } from '../shell.ts';
import type { Traffic } from '../traffic.ts';
import { burst, WebhookProbe } from '../webhook-probe.ts';
import { allNodes, controlPlaneNode, Workers } from '../workers.ts';

interface Stage {
  readonly install: Install;
  readonly election: Election;
  readonly traffic: Traffic;
  readonly workers: Workers;
  /** The leader's pod before the event, and its node, which is not the control plane's. */
  readonly leader: Pod;
  readonly node: string;
}

type Run = (install: Install, election: Election) => Promise<void>;

const [apiServerPort, raftPort] = [6443, 8080];

function onThreeNodes(event: (stage: Stage) => Promise<void>, tool?: Tool): Run {
  return async (install, election) => {
    await using workers = await Workers.open(install);
    await during(async (_, traffic) => {
      const leader = await leaderOnWorker(install, traffic);
      assert.deepEqual((await install.pods()).map(({ spec }) => spec.nodeName ?? '').sort(), allNodes);
      traffic.forgetGaps();
      await event({ install, election, traffic, workers, leader, node: leader.spec.nodeName ?? '' });
    }, tool)(install, election);
  };
}

async function leaderOnWorker(install: Install, traffic: Traffic): Promise<Pod> {
  for (;;) {
    await install.settled(3);
    const name = await traffic.reconciled();
    const leader = (await install.pods()).find(({ metadata }) => metadata.name === name);
    if (leader !== undefined && leader.spec.nodeName !== controlPlaneNode) return leader;
    await install.kubectl('delete', 'pod', name, '--ignore-not-found');
  }
}

async function failover({ install, traffic, leader }: Stage): Promise<void> {
  await install.until('another replica leads', async () => (await traffic.reconciled()) !== leader.metadata.name);
}

/** The pod that was the leader, while it exists. */
async function formerLeader({ install, leader }: Stage): Promise<Pod | undefined> {
  return (await install.pods()).find(({ metadata }) => metadata.uid === leader.metadata.uid);
}

/** The pod then stays Terminating, because its kubelet cannot confirm the deletion. */
async function evicted(stage: Stage): Promise<void> {
  await stage.install.until('the pod is evicted', async () => (await formerLeader(stage))?.metadata.deletionTimestamp);
}

async function withoutFailedWebhooks({ install }: Stage, event: () => Promise<void>): Promise<void> {
  using probe = new WebhookProbe(install);
  await event();
  assert.deepEqual((await probe.finish()).failures.slice(0, 3), []);
  install.figures.webhooksFailMs = 0;
}

/**
 * Loses the leader's node, and returns once its pod is evicted and requests succeed again. The API server keeps its idle connections to
 * the lost pod, and each fails one request, however late. A small burst opens such connections, and larger ones use them up.
 */
function loseNode(stage: Stage): Promise<void> {
  const { install, traffic, workers, node } = stage;
  return traffic.disrupted(async () => {
    assert.deepEqual(await burst(install, 12), []);
    using probe = new WebhookProbe(install);
    const lostMs = performance.now();
    await workers.lose(node);
    await workers.unreachable(node);
    const noticedMs = Math.round(performance.now() - lostMs);
    await evicted(stage);
    const bursts = [0, 2_000, 4_000].map((ms) => sleep(ms).then(() => burst(install, 40)));
    const { sent, failures } = await probe.finish();
    const late = (await Promise.all(bursts)).flat();
    await failover(stage);
    const webhooksFailMs = Math.round((failures.at(-1)?.sentMs ?? lostMs) - lostMs);
    Object.assign(install.figures, { noticedMs, webhooksFailMs });
    install.notes.push(
      `Kubernetes noticed after ${noticedMs} ms`,
      `${failures.length} of ${sent} probes failed, the last sent after ${webhooksFailMs} ms`,
      `${late.length} requests of later bursts failed`,
    );
  });
}

const drain = onThreeNodes((stage) =>
  withoutFailedWebhooks(stage, async () => {
    const { install } = stage;
    const options = [`--pod-selector=app=${install.name}`, '--delete-emptydir-data', `--timeout=${limitSeconds}s`];
    for (const node of allNodes) {
      await install.cluster.kubectl('drain', node, ...options);
      await install.settled(3);
      await install.cluster.kubectl('uncordon', node);
    }
  }),
);

const withBoth: Readonly<Record<string, Run>> = {
  // The old process resumes as a leader, and runs until its kubelet learns of the eviction.
  'node-returns': onThreeNodes(async (stage) => {
    await loseNode(stage);
    await stage.workers.restore(stage.node);
    await stage.install.until('the old pod is gone', async () => (await formerLeader(stage)) === undefined);
  }),

  // The API server still reaches the node's webhooks.
  'node-without-api': onThreeNodes((stage) =>
    withoutFailedWebhooks(stage, async () => {
      await stage.workers.block(stage.node, apiServerPort);
      await failover(stage);
      await evicted(stage);
      await stage.workers.restore(stage.node);
      await stage.install.settled(3);
    }),
  ),

  'node-lost-deploy': onThreeNodes(async (stage) => {
    const { install, election, workers, node, leader } = stage;
    await loseNode(stage);
    install.env['REVISION'] = '2';
    // A StatefulSet replaces no pod while another is unready.
    if (election === 'raft')
      await assert.rejects(install.deploy('--timeout=20s'), new RegExp(`${leader.metadata.name}\\b.*\\b${node}\\b`));
    else assert.match(await install.deploy(), /^ready +3 of 3 pods/m);
    await workers.restore(node);
    assert.match(await install.deploy(), /^ready +3 of 3 pods/m);
  }, 'deploy'),
};

const withRaft: Readonly<Record<string, Run>> = {
  'node-without-peers': onThreeNodes((stage) =>
    withoutFailedWebhooks(stage, async () => {
      await stage.workers.block(stage.node, raftPort);
      await failover(stage);
      await stage.install.until('the partitioned pod is unready', async () => {
        const pod = await formerLeader(stage);
        return pod !== undefined && !isReady(pod);
      });
      await stage.workers.restore(stage.node);
      await stage.install.settled(3);
    }),
  ),

  // The steps of "A node is permanently lost" in `docs/how-to/back-up-and-recover.md`.
  'node-lost-with-volume': async (install, election) => {
    const claims = allNodes.toReversed().map((node, ordinal) => ({ node, name: `data-${install.name}-${ordinal}` }));
    await install.cluster.addLocalDisks(install.name, claims);
    await onThreeNodes(async (stage) => {
      const { name } = stage.leader.metadata;
      const ordinal = Number(name.split('-').at(-1));
      const uuidOf = async () => (await membership(install)).voters.find(({ id }) => id === ordinal + 1)?.uuid;
      const lost = await uuidOf();
      await loseNode(stage);
      await install.paste(procedure('how-to/back-up-and-recover.md', 'kubectl taint', { NODE: stage.node }));
      await install.until('the new pod is Pending', async () => {
        const pod = (await install.pods()).find(({ metadata }) => metadata.name === name);
        return pod?.status.conditions?.some(({ type, status }) => type === 'PodScheduled' && status === 'False');
      });
      await replaceDisk(install, ordinal);
      await install.until('the new disk votes', async () => ((await uuidOf()) ?? lost) !== lost);
      await deployRaft(install);
    })(install, election);
  },
};

function scenariosOf(election: Election, runs: Readonly<Record<string, Run>>): Scenario[] {
  return Object.entries(runs).map(([name, run]) => ({
    name: `${election}-${name}`,
    needsAllNodes: true,
    run: (install) => run(install, election),
  }));
}

/** The other scenarios run meanwhile, and finish first. Their load distorts a Lease's figures least, and a drain cordons their node. */
export const scenarios: readonly Scenario[] = [
  ...scenariosOf('lease', withBoth),
  ...scenariosOf('raft', { ...withBoth, ...withRaft }),
  ...scenariosOf('lease', { 'node-drain': drain }),
  ...scenariosOf('raft', { 'node-drain': drain }),
];
