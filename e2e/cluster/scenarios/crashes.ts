/** How long work pauses after the leader of a Lease has crashed, for an operator without webhooks. Each figure is a median. */
import assert from 'node:assert/strict';
import { quantilesOf } from '../../harness/quantiles.ts';
import type { Install } from '../install.ts';
import type { Scenario } from '../scenario.ts';
import { Traffic, type Write } from '../traffic.ts';

const rounds = 5;

/** Crashes the process that made the write `last`. Resolves with the write that ends the pause. */
type Crash = (install: Install, writesSince: () => readonly Write[], last: Write) => Promise<Write>;

const once: Crash = async (install, writesSince, last) => {
  await install.crash(last.pod);
  return await install.until('another process writes', () =>
    writesSince().find(({ writer }) => writer !== last.writer),
  );
};

/** Each process lives until it has opened its election, so it can take the Lease with it. */
const atEachStart: Crash = async (install, writesSince, last) => {
  const ofStandby = (): Write | undefined => writesSince().find(({ pod }) => pod !== last.pod);
  for (;;) {
    await install.crash(last.pod);
    await install.until(`${last.pod} has read the Lease`, async () =>
      (await install.log(last.pod)).includes('"lease: '),
    );
    const write = ofStandby();
    if (write !== undefined) return write;
  }
};

/** One replica has the default election, and more have a `LeaseElection`. */
async function measure(install: Install, replicas: number, crash: Crash): Promise<void> {
  install.flags = [`--replicas=${replicas}`];
  await install.apply(replicas === 1 ? {} : { ELECTION: 'lease' });
  await install.rolledOut();
  await using traffic = await Traffic.start(install, ['v1']);
  const timesMs: number[] = [];
  for (let round = 0; round < rounds; round++) {
    await install.settled(replicas);
    const last = await traffic.nextReconcile();
    const killedMs = performance.now();
    const { atMs } = await crash(install, () => traffic.writesSince(killedMs), last);
    timesMs.push(Math.round(atMs - killedMs));
    await install.kubectl('delete', 'pod', last.pod); // the kubelet delays each restart of a container but its first
  }
  install.figures.crashToWriteMs = quantilesOf(timesMs).p50;
  install.notes.push(`ms from SIGKILL to the next write: ${timesMs.join(', ')}`);
  await traffic.verify();
}

export const scenarios: readonly Scenario[] = [
  { name: 'lease-crash-of-three', needsSignals: true, run: (install) => measure(install, 3, once) },
  { name: 'lease-crash-of-one', needsSignals: true, run: (install) => measure(install, 1, once) },
  { name: 'lease-crash-loop', needsSignals: true, run: (install) => measure(install, 2, atEachStart) },
  {
    name: 'lease-previous-crash-loop',
    needsSignals: true,
    needsPreviousRelease: true,
    run: (install) => {
      install.build = install.cluster.options.previous ?? assert.fail('there is no previous release');
      return measure(install, 2, atEachStart);
    },
  },
];
