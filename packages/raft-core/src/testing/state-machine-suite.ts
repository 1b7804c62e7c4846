/** The conformance suite for `StateMachine`, as tests for any framework. It makes the calls in the order in which the driver does. */
import type { StateMachine } from '../ports/state-machine.ts';
import { callOptions } from './log-store-suite/store-content.ts';
import type { SuiteFramework } from './suite-framework.ts';

/** Tells the conformance suite how to create your state machine, make commands for it, and read its state. */
export interface StateMachineFixture<Machine extends StateMachine> {
  /** A state machine in its initial state. */
  create(): Machine;
  /** The command with this number, from 1. Each one must change the state. */
  command(number: number): Uint8Array;
  /** A copy of the whole state, for `toEqual`. */
  stateOf(machine: Machine): unknown;
}

/** Registers the suite. */
export function stateMachineSuite<Machine extends StateMachine>(
  { describe, it, expect }: SuiteFramework,
  fixture: StateMachineFixture<Machine>,
): void {
  const apply = async (machine: Machine, ...numbers: number[]): Promise<Machine> => {
    const commands = numbers.map((index) => ({ index, term: 1, data: fixture.command(index) }));
    expect((await machine.apply(commands, callOptions)).length).toEqual(commands.length);
    return machine;
  };
  const expectState = async (machine: Machine, ...numbers: number[]): Promise<void> =>
    expect(fixture.stateOf(machine)).toEqual(fixture.stateOf(await apply(fixture.create(), ...numbers)));

  describe('state machine', () => {
    it('reaches the same state, however the commands are batched', async () => {
      await expectState(await apply(await apply(fixture.create(), 1), 2, 3), 1, 2, 3);
    });

    it('replaces its whole state with an image, whatever the size of the chunks', async () => {
      const image = await bytesOf((await apply(fixture.create(), 1, 2)).snapshot(callOptions));
      const restored = await apply(fixture.create(), 1, 2, 3);
      await restored.restore(byteByByte(image), callOptions);
      await expectState(restored, 1, 2);
    });

    it('keeps later commands out of a snapshot, with concurrentSnapshots even before the snapshot is read', async () => {
      const machine = await apply(fixture.create(), 1, 2);
      const snapshot = machine.snapshot(callOptions);
      const early = machine.concurrentSnapshots === true ? undefined : await bytesOf(snapshot);
      await apply(machine, 3);
      const restored = fixture.create();
      await restored.restore(byteByByte(early ?? (await bytesOf(snapshot))), callOptions);
      await expectState(restored, 1, 2);
    });
  });
}

async function bytesOf(image: AsyncIterable<Uint8Array>): Promise<readonly number[]> {
  const bytes: number[] = [];
  for await (const chunk of image) for (const byte of chunk) bytes.push(byte);
  return bytes;
}

async function* byteByByte(bytes: readonly number[]): AsyncIterable<Uint8Array> {
  for (const byte of bytes) yield Uint8Array.of(byte);
}
