/** Validation of Events, in Kubernetes' wording: recorders drop rejected Events, so a test has to detect them. */
import { beforeAll, expect, it } from 'vitest';
import type { ApiResponse } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

const [events, core] = ['/apis/events.k8s.io/v1', '/api/v1'].map((group) => `${group}/namespaces/shop/events`) as [
  string,
  string,
];
const time = '2026-01-01T00:00:00.000000Z';
const reported = { eventTime: time, reportingInstance: 'c-1', action: 'Act', reason: 'Why', type: 'Normal' };
const regarding = { kind: 'Pod', namespace: 'shop', name: 'a' };
const event = { metadata: { name: 'e' }, ...reported, regarding, reportingController: 'c', note: 'What' };
const coreEvent = {
  metadata: { name: 'core' },
  ...reported,
  involvedObject: regarding,
  reportingComponent: 'c',
  message: 'What',
};

const { client } = await serveTests();
beforeAll(async () => {
  await client.create('/api/v1/namespaces', { metadata: { name: 'shop' } });
  await client.create(events, event);
});

const resultOf = ({ status, body }: ApiResponse): unknown =>
  status < 300 ? status : body.message.replace(/^Event "\w+" is invalid: /, '');
const long = 'x'.repeat(129);
const series = (count: number): object => ({ count, lastObservedTime: time });

it.each<[object, string | number]>([
  [{ note: 'x'.repeat(1024) }, 201],
  [{ note: 'x'.repeat(1025) }, 'message: Invalid value: "": can have at most 1024 characters'],
  [{ note: 'ü'.repeat(513) }, 'message: Invalid value: "": can have at most 1024 characters'],
  [{ reason: long }, 'reason: Invalid value: "": can have at most 128 characters'],
  [
    { regarding: { kind: 'Node', name: 'n' } },
    'involvedObject.namespace: Invalid value: "": does not match event.namespace',
  ],
  [{ regarding: { ...regarding, namespace: 'other' } }, 201],
  [{ deprecatedCount: 1 }, 'count: Invalid value: "": needs to be unset'],
  [{ series: series(1) }, 'series.count: Invalid value: "": should be at least 2'],
  [{ series: series(2) }, 201],
])('of events.k8s.io: create with %j', async (fields, expected) => {
  const created = await client.create(`${events}?dryRun=All`, { ...event, metadata: { name: 'new' }, ...fields });
  expect(resultOf(created)).toBe(expected);
});

it.each<[object, string | number]>([
  [{ message: 'x'.repeat(1025) }, 'message: Invalid value: "": can have at most 1024 characters'],
  [{ message: 'x'.repeat(1025), eventTime: null }, 201],
  [{ action: '' }, 'action: Required value'],
  [{ count: 1, series: series(1) }, 201],
])('of the core group: create with %j', async (fields, expected) => {
  const created = await client.create(`${core}?dryRun=All`, { ...coreEvent, ...fields });
  expect(resultOf(created)).toBe(expected);
});

it.each<[object, string | number]>([
  [{ series: series(3) }, 200],
  [{ metadata: { labels: { a: 'b' } } }, 200],
  [{ series: series(1) }, 'series.count: Invalid value: "": should be at least 2'],
  [{ note: 'Other' }, 'message: Invalid value: "Other": field is immutable'],
  [{ deprecatedCount: 3 }, 'count: Invalid value: 3: field is immutable'],
])('of events.k8s.io: patch with %j', async (patch, expected) => {
  const changed = await client.merge(`${events}/e?dryRun=All`, patch);
  expect(resultOf(changed)).toBe(expected);
});

it('are mutable in the core group, as older recorders require', async () => {
  expect(resultOf(await client.merge(`${core}/e`, { count: 2, message: 'Other' }))).toBe(200);
});
