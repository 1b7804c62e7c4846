/** What happens to the pods of an operator with webhooks, with a Lease and with Raft. */
import assert from 'node:assert/strict';
import { setTimeout as sleep } from 'node:timers/promises';
import { during, type Election, firstRollout, prepareDatabase, prepareWithOwnSecret } from '../database.ts';
import type { Install } from '../install.ts';
import { createPeerSecret, loseVolumes, membership, votersRecorded } from '../raft.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic } from '../traffic.ts';

/** Without a leader, Raft pods are ready only while the StatefulSet creates the others. So their readiness counts once one leads. */
async function restarted(install: Install, traffic: Traffic): Promise<void> {
  await traffic.reconciled();
  await install.settled(3);
}

type Runs = Readonly<Record<string, (install: Install, election: Election) => Promise<void>>>;

const withBoth: Runs = {
  'three-five-three': during(async (install, traffic, election) => {
    for (const replicas of [5, 3]) {
      install.flags = [`--replicas=${replicas}`];
      await install.apply();
      await install.settled(replicas);
      if (election === 'raft') await votersRecorded(install, replicas);
      await traffic.reconciled();
    }
  }),

  helm: during(async (install, traffic) => {
    install.env['REVISION'] = '2';
    for (const command of [['upgrade', await install.chart()], ['rollback']] as const) {
      const before = (await install.pods()).map(({ metadata }) => metadata.uid);
      await install.helm(command[0], ...command.slice(1));
      await install.rolledOut();
      await install.settled(3);
      await traffic.reconciled();
      assert.deepEqual(
        (await install.pods()).filter(({ metadata }) => before.includes(metadata.uid)),
        [],
      );
    }
  }, 'helm'),

  // The pods stop for longer than the leader takes to confirm a lower number of replicas.
  'three-zero-three': during(
    (install, traffic, election) =>
      traffic.disrupted(async () => {
        const before = election === 'raft' ? await membership(install) : undefined;
        await install.kubectl('scale', await install.workload(), '--replicas=0');
        await install.settled(0);
        if (before !== undefined) assert.deepEqual(await membership(install), before);
        await install.kubectl('scale', await install.workload(), '--replicas=3');
        await restarted(install, traffic);
      }),
    'kubectl',
    { SLOW_STOP: '15' },
  ),

  'rolling-update': during(async (install) => {
    await install.apply({ REVISION: '2' });
    await install.rolledOut();
  }),

  // The volumes stay, and so must `ctx.replicated`.
  reinstall: during(
    (install, traffic) =>
      traffic.disrupted(async () => {
        await install.helm('uninstall');
        await install.settled(0);
        await install.helm('install', await install.chart());
        await restarted(install, traffic);
      }),
    'helm',
  ),

  sigkill: during((install, traffic) =>
    traffic.disrupted(async () => {
      await install.crash(await traffic.reconciled());
      await install.settled(3);
    }),
  ),

  'deleted-leader': during(async (install, traffic) => {
    await install.kubectl('delete', 'pod', await traffic.reconciled());
  }),

  // As in an installation that has run for a while, DNS no longer caches the lookups of the first start. In `reinstall` it does.
  'all-pods-deleted': during(async (install, traffic, election) => {
    if (election === 'raft') await sleep(30_000);
    await traffic.disrupted(async () => {
      await install.kubectl('delete', 'pods', '--all');
      await restarted(install, traffic);
    });
  }),

  // With Raft, the peers' Secret is the user's here. `managed-certificates` deletes the one that the replicas create.
  'deleted-secrets': async (install, election) => {
    const peerFiles = await (election === 'raft' ? prepareWithOwnSecret(install) : prepareDatabase(install, election));
    await install.apply();
    await firstRollout(install);
    await using traffic = await Traffic.start(install);
    await install.kubectl('delete', 'secrets', '--all');
    await install.until('the Secret of the webhooks exists again', () =>
      install.kubectl('get', 'secret', `${install.name}-webhooks-tls`),
    );
    const leader = await traffic.reconciled();
    if (peerFiles !== undefined) await createPeerSecret(install, peerFiles);
    await install.kubectl('delete', 'pod', leader);
    await install.settled(3);
    await traffic.verify();
  },
};

/** The election loses its stored state. */
const withOne: Readonly<Record<Election, Runs>> = {
  raft: {
    'lost-volume': during(async (install, traffic) => {
      const ordinal = Number((await traffic.reconciled()).split('-').at(-1));
      const uuidOf = async () => (await membership(install)).voters.find(({ id }) => id === ordinal + 1)?.uuid;
      const lost = await uuidOf();
      await loseVolumes(install, ordinal);
      await install.until('the new disk votes', async () => ((await uuidOf()) ?? lost) !== lost);
    }),
  },
  lease: {
    'deleted-lease': during(async (install) => {
      await install.kubectl('delete', 'lease', install.name, '--wait=false');
      await install.until('the Lease exists again', () => install.kubectl('get', 'lease', install.name));
    }),
  },
};

export const scenarios: readonly Scenario[] = (['raft', 'lease'] as const).flatMap((election) =>
  Object.entries({ ...withBoth, ...withOne[election] }).map(([name, run]) => ({
    name: `${election}-${name}`,
    run: (install) => run(install, election),
  })),
);
