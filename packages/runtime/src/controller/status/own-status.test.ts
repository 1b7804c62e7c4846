import { expect, it } from 'vitest';
import { ownStatus } from './own-status.ts';

const withDefault = { properties: { a: { default: 3 } } };
const tcp = 'k:{"port":80,"protocol":"TCP"}';

// Each row describes the field `status.x`. `ours`, `patched` and `theirs` are its nodes in `managedFields`.
// biome-ignore format: a table
const examples = [
  { rule: 'omits the default in a map that was applied empty', stored: { a: 3 }, ours: {}, schema: withDefault, result: {} },
  { rule: 'omits nested defaults', stored: { b: { a: 3 } }, ours: {}, schema: { properties: { b: { ...withDefault, default: {} } } }, result: {} },
  { rule: "omits another manager's entry of a map that was applied empty", stored: { a: 1 }, ours: {}, theirs: { 'f:a': {} }, result: {} },
  { rule: 'keeps a map that only the installed CRD calls atomic', stored: { a: 3, b: 1 }, ours: {}, schema: withDefault, result: { a: 3, b: 1 } },
  { rule: 'keeps a map whose schema is unknown', stored: { a: 3 }, ours: {}, result: { a: 3 } },
  { rule: 'omits the default key of an item', stored: [{ port: 80, protocol: 'TCP' }], ours: { [tcp]: { '.': {}, 'f:port': {} } }, result: [{ port: 80 }] },
  { rule: 'keeps what a content patch has written, without its default', stored: { a: 3, b: 1 }, patched: { 'f:a': {}, 'f:b': {} }, schema: withDefault, result: { b: 1 } },
  { rule: 'omits a field without an owner', stored: { a: 1, b: 1 }, ours: { 'f:a': {} }, result: { a: 1 } },
  { rule: "keeps a renamed field, but no default and no other manager's field", version: 'v0', stored: { a: 3, b: 1, c: 1 }, ours: { 'f:old': {} }, theirs: { 'f:c': {} }, schema: withDefault, result: { b: 1 } },
  { rule: 'keeps an item whose key was renamed', version: 'v0', stored: [{ id: 1 }, { id: 2 }], ours: { 'k:{"old":1}': {} }, theirs: { 'k:{"id":2}': {} }, result: [{ id: 1 }] },
  { rule: "omits another manager's renamed field", version: 'v0', theirVersion: 'v0', stored: { a: 1, b: 1 }, ours: { 'f:a': {} }, theirs: { 'f:old': {} }, result: { a: 1 } },
  { rule: "shares another manager's renamed field rather than lose its own", version: 'v0', theirVersion: 'v0', stored: { a: 1, b: 1 }, ours: { 'f:oldA': {} }, theirs: { 'f:oldB': {} }, result: { a: 1, b: 1 } },
];

it.for(examples)(
  '$rule',
  ({ stored, ours, patched, theirs, schema = {}, version = 'v1', theirVersion = 'v1', result }) => {
    const managedFields = [
      { manager: 'ours', operation: 'Apply', apiVersion: `example.com/${version}`, node: ours },
      { manager: 'ours/apply', operation: 'Update', node: patched },
      { manager: 'theirs', operation: 'Update', apiVersion: `example.com/${theirVersion}`, node: theirs },
    ]
      .filter(({ node }) => node !== undefined)
      .map(({ node, ...entry }) => ({ ...entry, subresource: 'status', fieldsV1: { 'f:status': { 'f:x': node } } }));
    const object = { apiVersion: 'example.com/v1', kind: 'Pool', metadata: { managedFields }, status: { x: stored } };
    expect(ownStatus(object, 'ours', { properties: { x: schema } })).toEqual({ x: result });
  },
);
