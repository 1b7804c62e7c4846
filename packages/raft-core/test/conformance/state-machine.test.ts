import { describe, expect, it } from 'vitest';
import type { Command, StateMachine } from '../../src/index.ts';
import { MemoryStateMachine, stateMachineSuite } from '../../src/testing/index.ts';

const command = (number: number): Uint8Array => Uint8Array.of(number);

stateMachineSuite(
  { describe, it, expect },
  { create: () => new MemoryStateMachine(), command, stateOf: ({ commands }) => [...commands] },
);

it('MemoryStateMachine restores its snapshot of a 200 kB command', async () => {
  const data = Uint8Array.from({ length: 200_000 }, (_, at) => at % 251);
  const original = new MemoryStateMachine();
  await original.apply([{ index: 1, term: 1, data }]);
  const restored = new MemoryStateMachine();
  await restored.restore(original.snapshot());
  expect(restored.commands.map((bytes) => Buffer.compare(bytes, data))).toEqual([0]);
});

class LazyCounter implements StateMachine {
  readonly concurrentSnapshots: boolean;
  count = 0;

  constructor(concurrentSnapshots: boolean) {
    this.concurrentSnapshots = concurrentSnapshots;
  }

  async apply(commands: readonly Command[]): Promise<Uint8Array[]> {
    return commands.map(() => Uint8Array.of(++this.count));
  }

  async *snapshot(): AsyncIterable<Uint8Array> {
    yield Uint8Array.of(this.count);
  }

  async restore(image: AsyncIterable<Uint8Array>): Promise<void> {
    for await (const [count = 0] of image) this.count = count;
  }
}

it.each([
  { concurrentSnapshots: false, failures: 0 },
  { concurrentSnapshots: true, failures: 1 },
])(
  'stateMachineSuite finds $failures faults in a lazy snapshot with concurrentSnapshots: $concurrentSnapshots',
  async ({ concurrentSnapshots, failures }) => {
    const cases: (() => Promise<void>)[] = [];
    stateMachineSuite(
      { describe: (_, body) => body(), it: (_, body) => void cases.push(body), expect },
      { create: () => new LazyCounter(concurrentSnapshots), command, stateOf: ({ count }) => count },
    );
    const outcomes = await Promise.allSettled(cases.map((body) => body()));
    expect(outcomes.filter(({ status }) => status === 'rejected')).toHaveLength(failures);
  },
);
