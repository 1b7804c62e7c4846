/** A crash and a late request at each step of a restore. Invariant `atomic-restore`. Invariant `whole-map`. */
import { readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { inspectDataDirectory } from '@k8sop/raft-level';
import { StatusError } from '@k8sop/runtime';
import * as fc from 'fast-check';
import { afterAll, beforeAll, describe, it } from 'vitest';
import { tokenOf } from '../../src/lease-gate.ts';
import { NodeGroup } from './node-group.ts';
import { type Interceptor, RestorableCluster } from './restorable-cluster.ts';

/** `read` and `cancel` are the requests that decide on a sealed storage. */
const steps = ['stage', 'confirm', 'seal', 'swap', 'read', 'cancel', 'unseal', 'start'] as const;
const moments = steps.flatMap((step) => [`before ${step}`, `after ${step}`]);
/** A late swap times out, and reaches the API server at a later moment, also after a crash. */
const lateFates = ['before read', 'after read', 'after cancel', 'after unseal', 'after start'].map(
  (moment) => `lands ${moment}`,
);
const failedFates = ['is lost', ...lateFates];
const fates = ['succeeds', 'loses its response', ...failedFates];

interface Faults {
  readonly crash: string;
  readonly swap: string;
}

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

const timeout = new StatusError('the request timed out', { code: 504, reason: 'Timeout' });

/** Resolves `crashed` at the moment of the crash. The step that was running then never returns. */
function injector({ crash, swap }: Faults): { intercept: Interceptor; crashed: Promise<void> } {
  const crashed = Promise.withResolvers<void>();
  const seen = new Set<string>();
  let lateSwap: (() => Promise<unknown>) | undefined;
  const stepOf = (method: string, args: readonly unknown[]): string => {
    const body = JSON.stringify(args[2] ?? '');
    if (method === 'describe') return seen.has('after stage') ? 'confirm' : '';
    if (method === 'jsonPatch' && seen.has('after seal')) return body.includes('cancelledRestore') ? 'cancel' : 'swap';
    if (method === 'get') return seen.has('after seal') && JSON.stringify(args[0]).includes('configmaps') ? 'read' : '';
    return method === 'start' && !seen.has('after seal') ? '' : method;
  };
  const reach = async (moment: string): Promise<void> => {
    if (seen.has(moment)) return;
    seen.add(moment);
    if (swap === `lands ${moment}`) await lateSwap?.().catch(() => {}); // rejected once the restore is cancelled
    if (crash !== moment) return;
    crashed.resolve();
    await new Promise(() => {});
  };
  const sendSwap = async (run: () => Promise<unknown>, args: readonly unknown[]): Promise<unknown> => {
    if (swap === 'succeeds') return await run();
    if (swap === 'loses its response') await run();
    (args[3] as { signal: AbortSignal }).signal = new AbortController().signal; // a request in flight outlives its process
    lateSwap = run;
    throw timeout;
  };
  const intercept: Interceptor = async (method, run, args) => {
    const step = stepOf(method, args);
    const isFirstSwap = step === 'swap' && !seen.has('before swap') && !seen.has(crash); // a repeated command meets no fault
    await reach(`before ${step}`);
    const result = isFirstSwap ? sendSwap(run, args) : run();
    await Promise.allSettled([result]);
    await reach(`after ${step}`);
    return await result;
  };
  return { intercept, crashed: crashed.promise };
}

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
  const { intercept, crashed } = injector(faults);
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
});
