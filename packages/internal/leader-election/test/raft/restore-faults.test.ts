/** A crash and a late request at each step of a restore. Invariant `atomic-restore`. Invariant `whole-map`. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { inspectDataDirectory } from '@k8sop/raft-level';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { procedure } from '../../../../../e2e/harness/procedure.ts';
import { tokenOf } from '../../src/lease-gate.ts';
import { NodeGroup } from './node-group.ts';
import { RestorableCluster } from './restorable-cluster.ts';
import { failedFates, fates, type Faults, moments, restoreInjector } from './restore-injector.ts';

/** The fates of the swap that let a restore get as far as the crash. */
function faultsWith(crash: string): fc.Arbitrary<Faults> {
  const possible = crash.endsWith('cancel') ? failedFates.filter((fate) => fate !== 'lands before read') : fates;
  return fc.constantFrom(...possible).map((swap) => ({ crash, swap }));
}

async function draw<T>(arbitrary: fc.Arbitrary<T>): Promise<T> {
  const [drawn] = await fc.sample(fc.noBias(arbitrary), { numRuns: 1 });
  return drawn as T;
}

/** Each fate of the swap without a crash, and each crash with a drawn fate. */
const restoreCases = [
  ...fates.map((swap) => ({ crash: 'never', swap })),
  ...(await draw(fc.tuple(...moments.map(faultsWith)))),
];
/** A recovery takes the same steps, and needs three nodes. */
const recoveryCases = await draw(fc.subarray(restoreCases, { minLength: 6, maxLength: 6 }));
/** Without the ConfigMap, a restore takes these steps too, after it has created the ConfigMap. */
const unrecordedCases = await draw(fc.subarray(restoreCases, { minLength: 4, maxLength: 4 }));

/** The uuids of the storage in use and of the quarantined ones. */
async function uuidsIn(directory: string): Promise<unknown[]> {
  const quarantined = (await readdir(directory)).filter((name) => name.startsWith('corrupt-'));
  const reports = await Promise.all(['.', ...quarantined].map((name) => inspectDataDirectory(join(directory, name))));
  return reports.map(({ slots }) => slots.find((slot) => slot !== undefined)?.identity.uuid);
}

/** Runs the command under the faults, and starts the replica again if it has crashed. @returns whether it reported success, unless it could not know. */
async function runUnder(
  cluster: RestorableCluster,
  faults: Faults,
  ordinal: number,
  backup?: Buffer,
): Promise<boolean | undefined> {
  const { intercept, crashed } = restoreInjector(faults);
  cluster.interceptors.set(ordinal, intercept);
  const command = cluster.restore(ordinal, backup);
  if (faults.crash !== 'never') {
    await crashed;
    await cluster.kill(ordinal);
    await cluster.start(ordinal);
  }
  const { code, err } = await command;
  if (code === 0 || err.includes('nothing was changed')) return code === 0;
  if (faults.crash !== 'never' && err.includes('repeating the command is safe')) return undefined;
  throw new Error(`the command did not say what happened: ${err}`);
}

let group: NodeGroup;

beforeAll(async () => {
  group = await NodeGroup.open(0);
});
afterAll(() => group[Symbol.asyncDispose]());

// Invariant `growing-tokens`. Invariant `lossless-recovery`.
describe.concurrent('whatever fails', { timeout: 180_000 }, () => {
  it.for(restoreCases)('a restore is all or nothing: crash $crash, the swap $swap', async (faults, { expect }) => {
    await using cluster = await RestorableCluster.start(group.client, 1);
    await cluster.put('a', 'saved');
    const backup = await cluster.backup();
    await cluster.put('b', 'later');
    const { founder } = await cluster.record();
    cluster.grants.length = 0;

    const reported = await runUnder(cluster, faults, 0, backup);

    await cluster.leader();
    const { generation } = await cluster.nextGrant();
    expect(await cluster.record()).toMatchObject({ generation });
    expect([undefined, generation === 2]).toContain(reported);
    expect(await cluster.restore(0, backup)).toMatchObject({ code: 0 });
    expect(await cluster.nextGrant()).toMatchObject({ generation: generation + 1 });
    const states = [undefined, { a: 'saved', b: 'later' }, { a: 'saved' }, { a: 'saved' }];
    expect(cluster.grants.map(({ state }) => state)).toEqual(cluster.grants.map((grant) => states[grant.generation]));
    const tokens = cluster.grants.map(tokenOf);
    expect(tokens).toEqual(tokens.toSorted());
    await cluster.kill(0);
    expect(await uuidsIn(cluster.dataDir(0))).toContain(founder.uuid);
  });

  it.for(recoveryCases)('a recovery keeps the state: crash $crash, the swap $swap', async (faults, { expect }) => {
    await using cluster = await RestorableCluster.start(group.client, 3);
    await cluster.put('a', 'kept');
    const { voters } = await cluster.record();
    await cluster.loseMajority(0, 1);
    await cluster.logged('the majority is lost');
    cluster.grants.length = 0;

    const reported = await runUnder(cluster, faults, 2);

    const repeated = await cluster.restore(2);
    expect([undefined, repeated.code !== 0], repeated.err).toContain(reported);
    expect(await cluster.formed(2, 3)).toMatchObject({ restored: true, founder: { id: 3 } });
    await cluster.nextGrant();
    for (const grant of cluster.grants) expect(grant).toMatchObject({ generation: 2, state: { a: 'kept' } });
    await cluster.kill(2);
    expect(await uuidsIn(cluster.dataDir(2))).toContain(voters[2]?.uuid);
  });

  it.for(unrecordedCases)(
    'no empty cluster leads without the ConfigMap: crash $crash, the swap $swap',
    async (faults, { expect }) => {
      await using cluster = await RestorableCluster.start(group.client, 3);
      await cluster.put('a', 'kept');
      const { clusterId } = await cluster.record();
      await cluster.loseMajority(0, 1);
      await cluster.deleteConfigMap();
      cluster.grants.length = 0;

      const reported = await runUnder(cluster, faults, 2);

      const repeated = await cluster.restore(2);
      expect([undefined, repeated.code !== 0], repeated.err).toContain(reported);
      expect(await cluster.formed(2, 3)).toMatchObject({ clusterId, restored: true });
      await cluster.nextGrant();
      for (const grant of cluster.grants) expect(grant).toMatchObject({ generation: 2, state: { a: 'kept' } });
    },
  );

  it("no empty cluster leads with the manual's ConfigMap, after the loss of all disks", async ({ expect }) => {
    await using cluster = await RestorableCluster.start(group.client, 3);
    await cluster.put('a', 'saved');
    const backup = await cluster.backup();
    await cluster.kill(0, 1, 2);
    await cluster.deleteConfigMap();
    const [, record = ''] = procedure('how-to/back-up-and-recover.md', 'create configmap').split("'");
    await cluster.configMap.create(JSON.parse(record), AbortSignal.timeout(60_000));
    cluster.grants.length = 0;
    await cluster.loseMajority(0, 1, 2);
    await cluster.logged('the majority is lost');

    expect(await cluster.restore(1, backup)).toMatchObject({ code: 0 });

    await cluster.formed(101, 3);
    await cluster.nextGrant();
    for (const grant of cluster.grants) expect(grant).toMatchObject({ generation: 101, state: { a: 'saved' } });
  });
});
