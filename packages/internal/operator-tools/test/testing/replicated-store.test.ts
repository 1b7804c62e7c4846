/** `ReplicatedStore` as an author uses it, on the map of `testOperator`. */
import { runInNewContext } from 'node:vm';
import { customResource } from '@k8sop/builders/crd';
import { RaftConfig } from '@k8sop/leader-election';
import { Operator } from '@k8sop/operator-core';
import { type ReplicatedState, ReplicatedStore } from '@k8sop/runtime';
import { Type } from 'typebox';
import { afterAll, describe, expect, expectTypeOf, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Ticket = customResource({ group: 'example.com', version: 'v1', kind: 'Ticket', spec: Type.Object({}) });
const { signal } = new AbortController();

/** Starts an operator, and returns the `ctx.replicated` of its reconcile. */
async function start(election?: RaftConfig) {
  const { promise, resolve } = Promise.withResolvers<ReplicatedState>();
  const operator = Operator.for(Ticket).reconcile(async (ctx) => resolve(ctx.replicated));
  const t = await testOperator(election === undefined ? operator : operator.withLeaderElection(election));
  await t.apply(Ticket.manifest('a', { spec: {} }));
  return Object.assign(t, { replicated: await promise });
}

const withRaft = await start(new RaftConfig('tickets').serviceName('tickets-peers'));
afterAll(() => withRaft[Symbol.asyncDispose]());
const { replicated } = withRaft;
const open = <T>(name: string) => new ReplicatedStore<T>({ replicated, signal }, name);
const invalid = (text: string) => ({ code: 'OPTION_INVALID', message: expect.stringContaining(text) });

describe('get, set, delete and list', () => {
  it.each([null, false, 0, '', '\ud83d', [1, [2]], { a: { b: [null] } }])(
    'get returns %j as it was set',
    async (value) => {
      await open('values').set('k', value);
      expect(await open('values').get('k')).toStrictEqual(value);
    },
  );

  it('set accepts undefined properties, repeated parts, and plain objects of any realm', async () => {
    const part = Object.assign(Object.create(null), { a: 1 });
    await open('plain').set('k', { absent: undefined, parts: [part, part], foreign: runInNewContext('({ b: [2] })') });
    expect(await open('plain').get('k')).toStrictEqual({ parts: [{ a: 1 }, { a: 1 }], foreign: { b: [2] } });
  });

  it('delete removes a key, and accepts an absent one', async () => {
    const store = open<number>('deleted');
    await store.set('k', 1);
    await store.delete('k');
    await store.delete('k');
    expect([await store.get('k'), await store.list()]).toEqual([undefined, new Map()]);
  });

  it('list returns the keys of its own store that have the prefix, in order', async () => {
    const store = open<number>('list');
    for (const key of ['b/2', 'a', '', 'b/10']) await store.set(key, key.length);
    await open('lists').set('b/3', 0);
    expect([...(await store.list()).keys()]).toEqual(['', 'a', 'b/10', 'b/2']);
    expect([...(await store.list('b/'))]).toEqual([
      ['b/10', 4],
      ['b/2', 3],
    ]);
  });

  it('stores JSON under <name>/<key> in ctx.replicated', async () => {
    await open('format').set('k', { a: 'ä' });
    expect(new TextDecoder().decode(await replicated.get('format/k', { signal }))).toBe('{"a":"ä"}');
  });
});

describe('deleteIf', () => {
  it('removes a key only if its value satisfies the predicate', async () => {
    const store = open<string>('conditional');
    await store.set('k', 'a');
    expect(await store.deleteIf('k', (value) => value === 'b')).toBe(false);
    expect(await store.deleteIf('k', (value) => value === 'a')).toBe(true);
    expect(await store.deleteIf('k', () => true)).toBe(false);
  });

  it('keeps a value that is written between its read and its removal', async () => {
    await open('raced').set('k', 'a');
    const cas: ReplicatedState['cas'] = async (...given) => {
      await open('raced').set('k', 'b');
      return replicated.cas(...given);
    };
    const racing = {
      get: replicated.get.bind(replicated),
      list: replicated.list.bind(replicated),
      put: replicated.put.bind(replicated),
      cas,
    };
    const store = new ReplicatedStore<string>({ replicated: racing, signal }, 'raced');
    expect(await store.deleteIf('k', (value) => value === 'a')).toBe(false);
    expect(await store.get('k')).toBe('b');
  });

  it('rejects a predicate that returns no boolean', async () => {
    await open('truthy').set('k', 1);
    await expect(open('truthy').deleteIf('k', (() => 'yes') as never)).rejects.toMatchObject(
      invalid('returned string'),
    );
  });

  it('rejects an async predicate, whose promise would count as true', async () => {
    await open('async').set('k', 1);
    await expect(open('async').deleteIf('k', (async () => false) as never)).rejects.toMatchObject(
      invalid('pass no async function'),
    );
    expect(await open('async').get('k')).toBe(1);
  });
});

describe('update', () => {
  it('applies each of many concurrent changes once', async () => {
    const store = open<number>('counter');
    const counts = await Promise.all(Array.from({ length: 20 }, () => store.update('k', (count = 0) => count + 1)));
    expectTypeOf(counts).toEqualTypeOf<number[]>();
    expect(new Set(counts).size).toBe(20);
    expect(await store.get('k')).toBe(20);
  });

  it('changes nothing if change returns undefined, even after it has edited its argument', async () => {
    const store = open<number[]>('kept');
    expect(await store.update('k', () => undefined)).toBeUndefined();
    await store.set('k', [1]);
    expect(await store.update('k', (items) => void items?.push(2))).toEqual([1]);
    expect(await store.list()).toEqual(new Map([['k', [1]]]));
  });

  it('stores an argument that change has edited and returned', async () => {
    const store = open<number[]>('edited');
    await store.set('k', [2, 1]);
    await store.update('k', (items = []) => items.sort((a, b) => a - b));
    expect(await store.get('k')).toEqual([1, 2]);
  });

  it('rejects an async change', async () => {
    // @ts-expect-error: a Promise is no number
    const update = open<number>('async').update('k', async () => 1);
    await expect(update).rejects.toMatchObject(invalid('pass no async function to update()'));
  });
});

describe('invalid input', () => {
  const circle: { self?: object } = {};
  circle.self = circle;

  it.each([
    ['value is undefined, which JSON cannot represent; to remove the key, call delete()', undefined],
    ['value is an instance of Promise', Promise.resolve(1)],
    ['value.tags[0] is an instance of Set', { tags: [new Set()] }],
    ['value is an instance of Map', new Map()],
    ['value.at is an instance of Date', { at: new Date(0) }],
    ['value is an instance of Uint8Array', new Uint8Array(1)],
    [
      'value is an instance of Lease',
      new (class Lease {
        holder = 'a';
      })(),
    ],
    ['value.count is NaN', { count: Number.NaN }],
    ['value is Infinity', Number.POSITIVE_INFINITY],
    ['value is a bigint', 1n],
    ['value is a symbol', Symbol('a')],
    ['value[0] is undefined', Array(1)],
    ['value.toJSON is a function', { toJSON: () => 1 }],
    ['value.self is a circular reference', circle],
  ])('set rejects a value with: %s', async (problem, value) => {
    const store = open('misfits');
    await expect(store.set('k', value)).rejects.toMatchObject(
      invalid(`ReplicatedStore "misfits", key "k": ${problem}`),
    );
    expect(await store.get('k')).toBeUndefined();
  });

  it.each([
    ['the key "\\ud83d" has a lone surrogate', '😀'.slice(0, 1)],
    ['the key must be a string, not number', 7 as never],
    ['the key has 4098 B, and the limit is 4 KiB', 'ä'.repeat(2049)],
  ])('every call rejects a key with: %s', async (problem, key) => {
    const store = open<number>('keys');
    const calls = [store.get(key), store.set(key, 1), store.update(key, () => 1), store.delete(key), store.list(key)];
    const rejection = { status: 'rejected', reason: invalid(problem) };
    expect(await Promise.allSettled(calls)).toMatchObject(calls.map(() => rejection));
  });

  it('the constructor rejects a name with a slash or a lone surrogate', () => {
    expect(() => open('a/b')).toThrow('the name "a/b" contains a slash');
    expect(() => open('\ud83d')).toThrow('has a lone surrogate');
  });

  it('updates a value of 500 KiB under the longest name and key, and rejects one more byte', async () => {
    const longest = 'k'.repeat(4096);
    const store = open<string>(longest);
    const filled = (letter: string) => letter.repeat(500 * 1024 - 2);
    await store.set(longest, filled('a'));
    await store.update(longest, () => filled('b'));
    await expect(store.set('k', `${filled('c')}c`)).rejects.toMatchObject(
      invalid('512001 B of JSON, and the limit is 500 KiB'),
    );
  });

  it('names a key whose bytes are not JSON without quoting them, and can delete it', async () => {
    await replicated.put('raw/k', new TextEncoder().encode('hunter2'), { signal });
    const error = await open('raw')
      .get('k')
      .catch((reason: Error) => reason);
    expect(error).toMatchObject({ ...invalid('key "k": the stored value is not JSON'), code: 'STATE_CONFLICT' });
    expect(error).not.toHaveProperty('cause');
    await open('raw').delete('k');
    expect(await open('raw').list()).toEqual(new Map());
  });
});

describe('other contexts', () => {
  it('list names the missing RaftConfig', async () => {
    await using t = await start();
    await expect(new ReplicatedStore({ replicated: t.replicated, signal }, 'a').list()).rejects.toThrow(
      'new RaftConfig',
    );
  });
});
