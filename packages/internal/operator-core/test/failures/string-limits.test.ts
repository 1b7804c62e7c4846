/** Strings that exceed the limits of the Kubernetes API. */
import { Conditions, customResource } from '@k8sop/builders/crd';
import { ClusterRole } from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator-core';
import { Action, Condition, type Context } from '@k8sop/runtime';
import { Type } from 'typebox';
import { expect, it } from 'vitest';
import { RunningOperator } from '../running-operator.ts';
import { paths, TestCluster, type Thing } from '../../../../tools/apiserver/test/harness/test-cluster.ts';

const Note = customResource({
  group: `${'long.'.repeat(30)}example.com`,
  version: 'v1',
  kind: 'Note',
  spec: Type.Object({ text: Type.String() }),
  status: Type.Object({ phase: Type.String(), conditions: Type.Optional(Conditions()) }),
});
const notes = `/apis/${'long.'.repeat(30)}example.com/v1/namespaces/default/notes`;
const notesOf = (events: ReadonlyMap<string, Thing>): string[] =>
  [...events.values()].map(({ note }) => String(note)).toSorted((a, b) => a.localeCompare(b));

const phaseOf = (note: Thing | undefined): unknown => (note?.['status'] as { phase?: string } | undefined)?.phase;

async function reconcile(ctx: Context<typeof Note>): Promise<Action> {
  const { text } = ctx.resource.spec;
  await ctx.event('Scaled', `to ${text}`);
  await ctx.setCondition(Condition.ready(false, 'TerraformFailed', 'ü'.repeat(40_000)));
  await ctx.setStatus({ phase: text });
  return Action.awaitChange();
}

it('a long condition before a status with required fields, and events that differ only in their message', async () => {
  await using cluster = await TestCluster.start();
  await cluster.create(paths.crds, Note.crd().toJSON());
  await cluster.create(notes, Note.manifest('a', { spec: { text: '1' } }));
  const operator = Operator.for(Note).reconcile(reconcile).probes({ port: 0, host: '127.0.0.1' });
  await using running = await RunningOperator.start(cluster, operator);
  await cluster.until(notes, (byName) => phaseOf(byName.get('a')) === '1');
  await cluster.patch(`${notes}/a`, { spec: { text: '5' } });
  const found = await cluster.until(notes, (byName) => phaseOf(byName.get('a')) === '5');
  expect(found.get('a')).toMatchObject({
    status: { conditions: [{ message: expect.stringMatching(/^ü+…$/) as string }] },
  });
  const events = await cluster.until(paths.events, ({ size }) => size === 2);
  expect(notesOf(events)).toEqual(['to 1', 'to 5']);
  expect(running.log.lines.filter(({ level }) => level === 'error')).toEqual([]);
});

it('conditions alone, where the status has required fields: the error explains how to set both', async () => {
  await using cluster = await TestCluster.start();
  await cluster.create(paths.crds, Note.crd().toJSON());
  await cluster.create(notes, Note.manifest('a', { spec: { text: '1' } }));
  const operator = Operator.for(Note).reconcile((ctx) => ctx.setCondition(Condition.ready(false, 'Waiting')));
  await using running = await RunningOperator.start(cluster, operator.probes({ port: 0, host: '127.0.0.1' }));
  const failure = await running.log.logged(({ msg }) => msg === 'reconcile failed');
  expect(failure['remedy']).toContain('ctx.setStatus({ …, conditions: […] })');
});

it('an event about an object whose name is not valid in an event name', async () => {
  await using cluster = await TestCluster.start();
  const roles = '/apis/rbac.authorization.k8s.io/v1/clusterroles';
  await cluster.create(roles, ClusterRole.manifest('system:x', { metadata: { labels: { t: '1' } }, rules: [] }));
  const operator = Operator.for(ClusterRole)
    .selector('t=1')
    .reconcile((ctx) => ctx.event('Seen', 'role'));
  await using _running = await RunningOperator.start(cluster, operator.probes({ port: 0, host: '127.0.0.1' }));
  const events = await cluster.until(paths.events, ({ size }) => size === 1);
  expect(notesOf(events)).toEqual(['role']);
});
