import { expect, it } from 'vitest';
import { mergedContent } from './merged-content.ts';

const head = { apiVersion: 'example.com/v2', kind: 'Route' };
const fields = (...names: string[]) => Object.fromEntries(names.map((name) => [`f:${name}`, {}]));
const added = (...names: string[]) => ({ '.': {}, ...fields(...names) });
const item = (keys: object, owned: object = added(...Object.keys(keys))) => ({ [`k:${JSON.stringify(keys)}`]: owned });
const [a, b, c] = [{ name: 'a' }, { name: 'b' }, { name: 'c' }];
const tcp = { port: 80, protocol: 'TCP' };

// Each row describes the field `spec.x`. `ours`, `patched` and `theirs` are its nodes in `managedFields`.
// biome-ignore format: a table
const examples = [
  { rule: 'sets a value', stored: 1, ours: {}, manifest: 2, result: 2 },
  { rule: 'keeps a map whose last entry is removed', stored: { a: 1 }, ours: fields('a'), manifest: {}, result: {}, removed: ['spec.x.a'] },
  { rule: 'removes an omitted map', stored: { a: 1 }, ours: fields('a'), manifest: undefined, result: undefined, removed: ['spec.x'] },
  { rule: 'keeps a default, which nobody owns', stored: { a: 1, b: 1 }, ours: fields('a'), manifest: {}, result: { b: 1 }, removed: ['spec.x.a'] },
  { rule: "keeps another manager's entry of an omitted map", stored: { a: 1, b: 1 }, ours: fields('a'), theirs: fields('b'), manifest: undefined, result: { b: 1 }, removed: ['spec.x.a'] },
  { rule: 'keeps a value that another manager shares', stored: 1, ours: {}, theirs: {}, manifest: undefined, result: 1 },
  { rule: 'removes what only a content patch owns', stored: { a: 1 }, patched: fields('a'), manifest: {}, result: {}, removed: ['spec.x.a'] },
  { rule: 'replaces an atomic map whole', stored: { a: 1 }, ours: {}, manifest: { b: 1 }, result: { b: 1 } },
  { rule: 'replaces an atomic list whole', stored: [1, 2], ours: {}, manifest: [], result: [] },
  { rule: 'removes only our members of a set', stored: [1, 2], ours: { 'v:1': {} }, theirs: { 'v:2': {} }, manifest: [], result: [2], removed: ['spec.x[0]'] },
  { rule: "keeps another manager's item in its place", stored: [a, b], ours: item(a), theirs: item(b), manifest: [a, c], result: [a, b, c] },
  { rule: 'orders our items as the manifest does', stored: [a, b], ours: { ...item(a), ...item(b) }, manifest: [b, a], result: [b, a] },
  { rule: 'removes our item with the fields that others have set in it', stored: [{ ...a, note: 1 }], ours: item(a), theirs: item(a, fields('note')), manifest: [], result: [], removed: ['spec.x[0]'] },
  { rule: 'keeps an item that another manager has added too', stored: [{ ...a, note: 1 }], ours: item(a, added('name', 'note')), theirs: item(a), manifest: [], result: [a], removed: ['spec.x[0].note'] },
  { rule: 'finds our item without its default key', stored: [tcp], ours: item(tcp, added('port')), manifest: [{ port: 80 }], result: [tcp] },
  { rule: "does not take another manager's item for one without a default key", stored: [tcp], theirs: item(tcp), manifest: [{ port: 80 }], result: [tcp, { port: 80 }] },
  { rule: 'replaces a default by null', stored: { a: 1 }, manifest: null, result: null, setsNull: true, clears: true },
  { rule: "keeps another manager's entries instead of null", stored: { a: 1 }, theirs: fields('a'), manifest: null, result: { a: 1 } },
  { rule: "declines to remove an entry that holds another manager's field", stored: { a: { b: 1 } }, ours: { 'f:a': added() }, theirs: { 'f:a': fields('b') }, manifest: {}, result: { a: { b: 1 } }, harmed: ['spec.x.a'] },
  { rule: 'declines if another manager owns a field that only its API version has', stored: { a: 1 }, ours: fields('a'), theirs: fields('renamed'), manifest: {}, result: { a: 1 } },
];

it.for(examples)('$rule', ({ rule: _rule, stored, ours, patched, theirs, manifest, result, ...findings }) => {
  const managedFields = [
    { manager: 'ours', operation: 'Apply', apiVersion: head.apiVersion, node: ours },
    { manager: 'ours/apply', operation: 'Update', apiVersion: head.apiVersion, node: patched },
    { manager: 'theirs', operation: 'Update', apiVersion: 'example.com/v1', node: theirs },
  ]
    .filter(({ node }) => node !== undefined)
    .map(({ node, ...entry }) => ({ ...entry, fieldsV1: { 'f:spec': { 'f:x': node } } }));
  const live = { ...head, metadata: { managedFields }, spec: { x: stored } };
  const desired = { ...head, metadata: {}, spec: { x: manifest } };
  const { operations, ...found } = mergedContent({ desired, fieldManager: 'ours' }, live);
  const written = operations.filter((one) => one.op !== 'remove').map(({ value }) => value);
  expect([live.spec, ...written].at(-1)).toEqual({ x: result });
  expect(found).toEqual({ removed: [], harmed: [], setsNull: false, clears: false, ...findings });
});
