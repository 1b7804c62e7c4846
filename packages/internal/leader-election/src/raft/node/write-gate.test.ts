import { setImmediate } from 'node:timers/promises';
import { configurationOf, type RaftDriver, startRaftDriver } from '@k8sop/raft-core';
import { ManualClock, MemoryNetwork, MemoryStateMachine, openMemoryLogStore } from '@k8sop/raft-core/testing';
import { describe, expect, it, onTestFinished } from 'vitest';
import { WriteGate } from './write-gate.ts';

const memberOf = (id: number) => ({ id, uuid: `00000000-0000-4000-8000-00000000000${id}` });
const learners = [memberOf(2), memberOf(3)];
const oneCopy = expect.stringContaining('acknowledged with one copy');

/** Real drivers on a manual clock: a leader that is the only voter, and two learners. */
async function newCluster() {
  const clock = new ManualClock();
  const network = new MemoryNetwork();
  const bootstrap = { clusterId: 'new', generation: 1, configuration: configurationOf([memberOf(1)], learners) };
  const start = async (id: number, stateMachine = new MemoryStateMachine()): Promise<RaftDriver> => {
    const ports = { store: openMemoryLogStore(memberOf(id)), transport: network.transport(id), stateMachine, clock };
    const started = await startRaftDriver({ id, ...ports, seed: id, bootId: `${id}`, bootstrap });
    onTestFinished(() => started[Symbol.asyncDispose]());
    return started;
  };
  const stateMachine = new MemoryStateMachine();
  const [driver] = await Promise.all([start(1, stateMachine), start(2), start(3)]);
  const facts = { hasBootstrapped: true, wantedVoters: 3, isDisplaced: false };
  const problems: string[] = [];
  const stopping = new AbortController();
  const gate = new WriteGate({
    driver,
    clock,
    hasBootstrapped: () => facts.hasBootstrapped,
    wantedVoters: () => facts.wantedVoters,
    isDisplaced: () => facts.isDisplaced,
    problem: (message) => problems.push(message),
    stopping: stopping.signal,
  });
  const run = async (ms: number): Promise<void> => {
    for (let passedMs = 0; passedMs < ms; passedMs += 10) {
      clock.advance(10);
      await setImmediate();
      gate.observe();
    }
  };
  const change = async (type: 'addVoter' | 'addLearner'): Promise<void> => {
    const steps = learners.map((member) => ({ type, member }));
    await Promise.all([driver.changeConfiguration({ transition: 'auto', steps }), run(500)]);
  };
  /** Resolves with the error, if any. */
  const write = (command: Uint8Array = Buffer.from('a'), options = {}): Promise<unknown> =>
    gate.propose(command, options).catch((error: unknown) => error);
  const applied = (): string => Buffer.concat(stateMachine.commands).toString();
  await run(1_000);
  return { driver, facts, problems, stopping, run, change, write, applied };
}

describe('the first writes of a new cluster (invariant `replicated-first-write`)', () => {
  it('wait for the other voters, and keep their order and bytes', async () => {
    const { problems, run, change, write, applied } = await newCluster();
    const buffer = Buffer.alloc(1);
    for (const letter of 'abc') void write(buffer.fill(letter));
    await run(1_000);
    expect(applied()).toBe('');
    await change('addVoter');
    expect([applied(), problems]).toEqual(['abc', []]);
  });

  it('are acknowledged 15 s after the first leadership, with one report', async () => {
    const { problems, run, write, applied } = await newCluster();
    await run(10_000);
    void write();
    void write();
    await run(3_900);
    expect([applied(), problems]).toEqual(['', []]);
    await run(1_200);
    expect([applied(), problems]).toEqual(['aa', [oneCopy]]);
  });

  it.each([
    { when: 'on a resumed log', change: { hasBootstrapped: false }, reports: [oneCopy] },
    { when: 'if one voter is wanted', change: { wantedVoters: 1 }, reports: [] },
  ])('do not wait $when', async ({ change, reports }) => {
    const { facts, problems, run, write, applied } = await newCluster();
    Object.assign(facts, change);
    void write();
    await run(50);
    expect([applied(), problems]).toEqual(['a', reports]);
  });

  it('are never proposed if their signal aborts during the wait', async () => {
    const { change, write, applied } = await newCluster();
    const cancel = new AbortController();
    const cancelled = write(Buffer.from('a'), cancel);
    void write(Buffer.from('b'));
    cancel.abort('enough');
    await change('addVoter');
    expect([await cancelled, applied()]).toEqual(['enough', 'b']);
  });

  it('are rejected if the leader is displaced during the wait', async () => {
    const { facts, change, write, applied } = await newCluster();
    const outcome = write();
    facts.isDisplaced = true;
    await change('addVoter');
    expect([await outcome, applied()]).toMatchObject([{ code: 'RAFT_NOT_LEADER' }, '']);
  });

  it('are rejected when the process begins to stop', async () => {
    const { stopping, run, write, applied } = await newCluster();
    const outcome = write();
    stopping.abort();
    await run(50);
    expect([await outcome, applied()]).toMatchObject([{ code: 'RAFT_STOPPED' }, '']);
  });

  it('are rejected when the driver closes', async () => {
    const { driver, write } = await newCluster();
    const outcome = write();
    await driver[Symbol.asyncDispose]();
    expect(await outcome).toMatchObject({ code: 'RAFT_STOPPED' });
  });

  it('are rejected without a wait if they are not bytes', async () => {
    const { write } = await newCluster();
    expect(await write(new ArrayBuffer(1) as never)).toMatchObject({ code: 'RAFT_INVALID_INPUT' });
  });
});

describe('a later write of an only voter', () => {
  it('is reported if the replicas of a scale-up do not vote within 15 s', async () => {
    const { facts, problems, run, write, applied } = await newCluster();
    facts.wantedVoters = 1;
    await Promise.all([write(), run(50)]);
    facts.wantedVoters = 3;
    await run(50);
    await Promise.all([write(), run(14_000)]);
    expect([applied(), problems]).toEqual(['aa', []]);
    await run(1_000);
    expect(problems).toEqual([oneCopy]);
  });

  it('neither waits nor is reported during a rolling restart', async () => {
    const { problems, run, change, write, applied } = await newCluster();
    await change('addVoter');
    await change('addLearner');
    await Promise.all([write(), run(500)]);
    await change('addVoter');
    await run(15_000);
    expect([applied(), problems]).toEqual(['a', []]);
  });
});
