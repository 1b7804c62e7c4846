import { buffer } from 'node:stream/consumers';
import { maxEntryBytes } from '@k8sop/raft-core';
import { stateMachineSuite } from '@k8sop/raft-core/testing';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { decodeCommand, encodeCommand, type KvCommand, kvResult } from '../protocol/kv-command.ts';
import { KvStateMachine } from './kv-state-machine.ts';

const signal: AbortSignal = new AbortController().signal;
const bytes = (text: string): Uint8Array => new Uint8Array(Buffer.from(text));
const text = (value: Uint8Array | undefined): string | undefined => value && Buffer.from(value).toString();

async function apply(machine: KvStateMachine, ...commands: KvCommand[]): Promise<number[]> {
  const encoded = commands.map((command, i) => ({ index: i + 1, term: 1, data: encodeCommand(command) }));
  return (await machine.apply(encoded)).map(([result]) => result as number);
}

async function imageOf(machine: KvStateMachine): Promise<string> {
  const chunks: Uint8Array[] = [];
  for await (const chunk of machine.snapshot({ signal })) chunks.push(chunk.slice());
  return Buffer.concat(chunks).toString('base64');
}

const value = fc.option(fc.uint8Array({ maxLength: 40 }), { nil: undefined });
const command: fc.Arbitrary<KvCommand> = fc.oneof(
  fc.record({ op: fc.constant('put' as const), key: fc.string(), value: fc.uint8Array({ maxLength: 40 }) }),
  fc.record({ op: fc.constant('cas' as const), key: fc.constantFrom('a', 'b', 'ü'), expected: value, value }),
);

stateMachineSuite(
  { describe, it, expect },
  {
    create: () => new KvStateMachine(),
    command: (number) => encodeCommand({ op: 'put', key: `${number % 2}`, value: bytes(`${number}`) }),
    stateOf: (machine) => ['0', '1'].map((key) => text(machine.get(key))),
  },
);

describe('commands of the replicated map', () => {
  it('read back as they were written', async () => {
    await fc.assert(
      fc.property(command, (written) => {
        expect(decodeCommand(encodeCommand(written))).toEqual(written);
      }),
    );
  });

  it('that are malformed get a result instead of an exception', async () => {
    const known = fc.tuple(fc.nat(2), fc.uint8Array({ maxLength: 60 })).map(([op, rest]) => Uint8Array.of(op, ...rest));
    const garbage = fc.array(known, { maxLength: 20 });
    await fc.assert(
      fc.property(garbage, async (list) => {
        const machine = new KvStateMachine();
        const results = await machine.apply(list.map((data, i) => ({ index: i + 1, term: 1, data })));
        expect(results).toHaveLength(list.length);
      }),
    );
  });
});

describe('data that a later version wrote', () => {
  const later = { code: 'STORAGE_FORMAT_NEWER' };

  it('stops the replica instead of letting it diverge from the others', async () => {
    const data = encodeCommand({ op: 'put', key: 'a', value: bytes('1') });
    data[0] = 3;
    const machine = new KvStateMachine();
    await expect(machine.apply([{ index: 7, term: 1, data }])).rejects.toMatchObject({
      ...later,
      message: expect.stringContaining('operation 3 in entry 7'),
    });
  });

  it('is not mistaken for a corrupt snapshot', async () => {
    const image = (async function* () {
      yield Uint8Array.of(255, 0, 0, 2);
    })();
    const wait = { signal: new AbortController().signal };
    await expect(new KvStateMachine().restore(image, wait)).rejects.toMatchObject(later);
  });
});

describe('the replicated map', () => {
  it('puts, compares and swaps, and deletes', async () => {
    const machine = new KvStateMachine();
    expect(
      await apply(
        machine,
        { op: 'put', key: 'k', value: bytes('1') },
        { op: 'cas', key: 'k', expected: bytes('2'), value: bytes('3') },
        { op: 'cas', key: 'k', expected: bytes('1'), value: bytes('3') },
        { op: 'cas', key: 'new', expected: undefined, value: bytes('x') },
        { op: 'cas', key: 'new', expected: undefined, value: bytes('y') },
      ),
    ).toEqual([kvResult.applied, kvResult.refused, kvResult.applied, kvResult.applied, kvResult.refused]);
    expect([text(machine.get('k')), text(machine.get('new'))]).toEqual(['3', 'x']);
    await apply(machine, { op: 'cas', key: 'k', expected: bytes('3'), value: undefined });
    expect(machine.get('k')).toBeUndefined();
  });

  it('is bounded: a command that does not fit changes nothing and returns full', async () => {
    const machine = new KvStateMachine(10);
    expect(
      await apply(
        machine,
        { op: 'put', key: 'k', value: bytes('123456789') },
        { op: 'put', key: 'k', value: bytes('1234567890') },
        { op: 'put', key: 'j', value: bytes('1') },
        { op: 'put', key: 'k', value: bytes('12') },
        { op: 'put', key: 'j', value: bytes('123456') },
      ),
    ).toEqual([kvResult.applied, kvResult.full, kvResult.full, kvResult.applied, kvResult.applied]);
  });

  it('writes equal snapshots for equal states, and restores from one', async () => {
    await fc.assert(
      fc.property(fc.array(command, { maxLength: 30 }), async (commands) => {
        const [a, b, c] = [new KvStateMachine(), new KvStateMachine(), new KvStateMachine()];
        await apply(a, ...commands);
        await apply(b, ...commands);
        await c.restore(a.snapshot({ signal }), { signal });
        const image = await imageOf(a);
        expect([await imageOf(b), await imageOf(c)]).toEqual([image, image]);
      }),
      { numRuns: 50 },
    );
  });

  it('captures a snapshot when it is requested, not when it is read', async () => {
    const machine = new KvStateMachine();
    await apply(machine, { op: 'put', key: 'k', value: bytes('old') });
    const image = machine.snapshot({ signal });
    await apply(machine, { op: 'put', key: 'k', value: bytes('new') });
    const restored = new KvStateMachine();
    await restored.restore(image, { signal });
    expect(text(restored.get('k'))).toBe('old');
  });
});

describe('the order of keys', () => {
  /** UTF-16 orders the last two differently than UTF-8 does, and a locale orders the first two differently. */
  const key = fc.string({ unit: fc.constantFrom('B', 'a', '/', '1', '\u{1f600}', '\uff5e'), maxLength: 4 });
  const keys = fc.uniqueArray(key, { maxLength: 200, size: 'max' });
  const put = (name: string): KvCommand => ({ op: 'put', key: name, value: bytes(name) });
  const remove = (name: string): KvCommand => ({ op: 'cas', key: name, expected: bytes(name), value: undefined });
  const part = (name: string): Buffer => Buffer.from([0, 0, 0, bytes(name).byteLength, ...bytes(name)]);

  it('in a snapshot is that of UTF-16 code units, and later writes do not change the snapshot', async () => {
    await fc.assert(
      fc.property(keys, keys, async (before, later) => {
        const machine = new KvStateMachine();
        await apply(machine, ...before.map(put));
        const image = machine.snapshot({ signal });
        await apply(machine, ...before.map(remove), ...later.map(put));
        const expected = Buffer.concat(before.toSorted().flatMap((name) => [part(name), part(name)]));
        expect((await buffer(image)).toString('hex')).toBe(expected.toString('hex'));
      }),
      { numRuns: 30 },
    );
  });

  it('in a list is the same, and the list has every key with the prefix', async () => {
    await fc.assert(
      fc.property(keys, key, async (names, prefix) => {
        const machine = new KvStateMachine();
        await apply(machine, ...names.map(put));
        const expected = names.filter((name) => name.startsWith(prefix)).toSorted();
        expect(machine.list(prefix)).toEqual(expected.map((name) => [name, bytes(name)]));
      }),
      { numRuns: 30 },
    );
  });
});

it('lets the event loop run between the chunks of a snapshot', async () => {
  const machine = new KvStateMachine();
  const keys = Array.from({ length: 10_000 }, (_, index) => `${index}`);
  await apply(machine, ...keys.map((key): KvCommand => ({ op: 'put', key, value: bytes('') })));
  const events: string[] = [];
  setImmediate(() => events.push('turn'));
  for await (const _chunk of machine.snapshot({ signal })) events.push('chunk');
  expect(events).toEqual(['chunk', 'turn', 'chunk']);
});

it('a map that was restored from a snapshot is full at the same size as its source', async () => {
  const source = new KvStateMachine(10);
  await apply(source, { op: 'put', key: 'a', value: bytes('12345') });
  const restored = new KvStateMachine(10);
  await restored.restore(source.snapshot({ signal }), { signal });
  const puts = ['1234', '123'].map((digits): KvCommand => ({ op: 'put', key: 'b', value: bytes(digits) }));
  expect(await apply(restored, ...puts)).toEqual([kvResult.full, kvResult.applied]);
});

it('restores empty keys and values, and rejects a snapshot that ends within an entry', async () => {
  const source = new KvStateMachine();
  await apply(source, { op: 'put', key: '', value: bytes('12') }, { op: 'put', key: 'a', value: bytes('') });
  const image = Buffer.from(await imageOf(source), 'base64');
  const restored = new KvStateMachine();
  const accepted: number[] = [];
  for (let end = 0; end <= image.byteLength; end++) {
    const chunks = [...image.subarray(0, end)].map((byte) => Uint8Array.of(byte));
    await restored.restore(ReadableStream.from(chunks), { signal }).then(
      () => accepted.push(end),
      (error: unknown) => expect(error).toMatchObject({ code: 'RAFT_INVALID_INPUT' }),
    );
  }
  expect(accepted).toEqual([0, 10, image.byteLength]);
  expect([text(restored.get('')), text(restored.get('a'))]).toEqual(['12', '']);
});

it.each([
  ['the largest values', 5, maxEntryBytes - 1_024],
  ['many keys', 20_000, 1],
])('restores a snapshot of several chunks with %s', async (_what, count, sizeBytes) => {
  const keys = Array.from({ length: count }, (_, index) => `${index}`);
  const puts = keys.map((key, index): KvCommand => ({ op: 'put', key, value: new Uint8Array(sizeBytes).fill(index) }));
  const source = new KvStateMachine();
  await apply(source, ...puts);
  const restored = new KvStateMachine();
  await restored.restore(source.snapshot({ signal }), { signal });
  const valuesOf = (machine: KvStateMachine): Buffer =>
    Buffer.concat(keys.map((key) => machine.get(key) as Uint8Array));
  expect(restored.size).toEqual(source.size);
  expect(valuesOf(restored).equals(valuesOf(source))).toBe(true);
});

describe('a read with a key that is no string', () => {
  async function filled(): Promise<KvStateMachine> {
    const machine = new KvStateMachine();
    const keys = ['12/a', '12/b', '47', '47/a', '47/b', '90/a', '90/b', '90/c', '90/d', '90/e'];
    await apply(machine, ...keys.map((key) => ({ op: 'put' as const, key, value: bytes(`of ${key}`) })));
    return machine;
  }

  it.each([
    { key: undefined, found: undefined },
    { key: null, found: undefined },
    { key: 48, found: undefined },
    { key: 47, found: 'of 47' },
  ])('get($key) returns $found', async ({ key, found }) => {
    expect(text((await filled()).get(key as never))).toBe(found);
  });

  it('list(47) returns all keys that begin with "47"', async () => {
    const expected = ['47', '47/a', '47/b'].map((key) => [key, bytes(`of ${key}`)]);
    expect((await filled()).list(47 as never)).toEqual(expected);
  });
});
