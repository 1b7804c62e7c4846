/** `ctx.replicated` under `testOperator` and the checks. */
import { customResource } from '@k8sop/builders/crd';
import { RaftConfig } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { checkRecovery, checkSpecs } from '@k8sop/operator-tools/testing';
import type { ReplicatedState } from '@k8sop/runtime';
import { Type } from 'typebox';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const spec = Type.Object({ urgent: Type.Boolean() });
const status = Type.Object({ seen: Type.Boolean() });
const Ticket = customResource({ group: 'example.com', version: 'v1', kind: 'Ticket', spec, status });
const ticket = Ticket.manifest('a', { spec: { urgent: true } });
const raft = new RaftConfig('tickets').serviceName('tickets-peers');
const options = { signal: new AbortController().signal };
const within = '30s';

/** Starts an operator. `map` returns the `ctx.replicated` of its latest reconcile. */
async function start(election?: RaftConfig) {
  let latest: ReplicatedState;
  const operator = Operator.for(Ticket).reconcile(async (ctx) => void (latest = ctx.replicated));
  const t = await testOperator(election === undefined ? operator : operator.withLeaderElection(election), { within });
  await t.apply(ticket);
  await t.idle();
  return Object.assign(t, { map: () => latest });
}

it('keeps the map across a restart, and ignores the writes of the crashed operator', async () => {
  await using t = await start(raft);
  const crashed = t.map();
  await crashed.put('a', Uint8Array.of(1), options);
  await t.restart();
  void crashed.put('a', Uint8Array.of(2), options);
  await t.idle();
  expect(await t.map().get('a', options)).toEqual(Uint8Array.of(1));
});

it('returns copies, and counts both values of a cas toward the size limit', async () => {
  await using t = await start(raft);
  const large = new Uint8Array(600 * 1024);
  await t.map().put('a', large, options);
  (await t.map().get('a', options))?.fill(1);
  await expect(t.map().cas('a', large, large, options)).rejects.toMatchObject({ code: 'OPTION_INVALID' });
  expect(await t.map().cas('a', large, undefined, options)).toBe(true);
});

it('rejects a value that is not a Uint8Array', async () => {
  await using t = await start(raft);
  const message = 'replicated key "a": a value must be a Uint8Array';
  await expect(t.map().put('a', 'x' as never, options)).rejects.toThrow(message);
  await expect(t.map().cas('a', 'x' as never, undefined, options)).rejects.toThrow(message);
});

it('has no map without a RaftConfig, as in a cluster', async () => {
  await using t = await start();
  await expect(t.map().get('a', options)).rejects.toMatchObject({ code: 'REPLICATION_UNAVAILABLE' });
});

const recordsFirst = Operator.for(Ticket)
  .withLeaderElection(raft)
  .reconcile(async (ctx) => {
    if (await ctx.replicated.cas(ctx.name, undefined, Uint8Array.of(1), ctx)) await ctx.setStatus({ seen: true });
  });

it('checkRecovery finds work that the map records before it is done', async () => {
  const check = checkRecovery(recordsFirst, async (t) => void (await t.apply(ticket)), { within });
  await expect(check).rejects.toThrow(/ends differently:\s+Ticket default\/a.*status/s);
}, 60_000);

it('checkSpecs starts each run with an empty map', async () => {
  expect(await checkSpecs(recordsFirst, ticket, { within })).toMatchObject({ fieldsWithoutEffect: ['spec.urgent'] });
}, 60_000);
