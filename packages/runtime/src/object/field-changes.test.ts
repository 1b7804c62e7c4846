import { expect, it } from 'vitest';
import { describeFields, fieldChanges } from './field-changes.ts';

const pods = (container: object): object => ({
  spec: { template: { spec: { containers: [{ name: 'app', ...container }] } } },
});
const env = (...names: string[]): object => pods({ env: names.map((name) => ({ name, value: '1' })) });

it.each([
  [env('A', 'B'), env('B'), 'env A removed'],
  [env('A', 'B'), env('B', 'A'), 'env (order) changed'],
  [env(), env('A', 'B', 'C', 'D', 'E'), 'env A added, env B added, env C added and 2 more'],
  [pods({ image: 'r.example.com/team/db:1' }), pods({ image: 'r.example.com/team/db:2' }), 'image: …/db:1 → …/db:2'],
  [pods({ args: ['-a'] }), pods({ args: ['-b'] }), 'args changed'],
  [{ metadata: {} }, { metadata: { labels: { 'example.com/tier': 'a' } } }, 'label example.com/tier added'],
  [{ metadata: { finalizers: ['a/b', 'c/d'] } }, { metadata: { finalizers: ['c/d'] } }, 'finalizer a/b removed'],
  [{ spec: { port: '80' } }, { spec: { port: 80 } }, 'spec.port changed'],
  [{ data: {} }, { data: { constructor: 'a b' } }, 'data.constructor added'],
  [{ list: [{ name: 'a' }] }, { list: [{ name: 'a' }, { name: 'a' }] }, 'list changed'],
])('describes the change from %j to %j', (before, after, summary) => {
  expect(describeFields(fieldChanges(before, after))).toBe(summary);
});
