import { expect, it } from 'vitest';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import { degradedMessage } from './degraded-message.ts';

const kind = { apiVersion: 'v1', kind: 'Site', plural: 'sites', namespaced: true };
const fieldsV1 = { 'f:status': { 'f:conditions': { 'k:{"type":"Degraded"}': { 'f:message': {} } } } };
const metadata = { labels: { shard: 'b' }, managedFields: [{ manager: 'dns.sites', fieldsV1 }] };
const object = { ...kind, metadata };

it.each([
  { why: 'an unnamed controller writes only its error', name: 'sites', failure: 'no', after: 'no' },
  { why: "a success leaves another controller's plain message as it is", name: 'web.sites', before: 'no', after: 'no' },
  { why: 'an unnamed controller clears a plain message', name: 'sites', before: 'no', after: '' },
  {
    why: 'a named controller clears the plain message of its earlier release',
    name: 'dns.sites',
    before: 'no',
    after: '',
  },
  {
    why: 'a plain message gets the name of its field manager when a line is added',
    name: 'web.sites',
    before: 'no zone',
    failure: 'no image',
    after: 'controller dns.sites: no zone\ncontroller web.sites: no image',
  },
  {
    why: 'the line of a selector that the object has left is dropped',
    name: 'web.sites',
    before: 'controller a.sites [shard in (a,c)]: no\ncontroller b.sites [shard=b]: no',
    after: 'controller b.sites [shard=b]: no',
  },
  {
    why: 'the line of a manager in .adoptFrom() is cleared',
    name: 'web.sites',
    before: 'controller old: no',
    after: '',
  },
])('$why', ({ name, before = '', failure, after }) => {
  const spec = { kind, name, fieldManager: name, earlier: { fieldManagers: ['old'] } } as unknown as ControllerSpec;
  expect(degradedMessage(before, failure, { spec, object })).toBe(after);
});
