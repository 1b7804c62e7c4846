/**
 * Golden traces: each records one scenario, rendered line by line. A changed line is a changed behaviour and is
 * reviewed like code; `vitest -u` writes the files again.
 */
import { describe, expect, it } from 'vitest';
import { describeMessage, describeStatus, describeTrace } from '../../src/inspect/describe.ts';
import type { Message } from '../../src/message.ts';
import { ScriptedCluster } from '../../src/testing/index.ts';

class Scenario {
  readonly #lines: string[] = [];
  readonly script: ScriptedCluster;

  constructor(voters: readonly number[], learners: readonly number[] = []) {
    this.script = new ScriptedCluster({
      voters,
      learners,
      onTrace: (node, event, nowMs) => this.#lines.push(`  ${String(nowMs).padStart(5)}ms n${node} ${describeTrace(event)}`),
    });
    this.#lines.length = 0;
  }

  /** Records a caption, then runs its step. */
  step(sentence: string, act: (script: ScriptedCluster) => void): void {
    this.#lines.push(`# ${sentence}`);
    act(this.script);
  }

  get text(): string {
    const end = this.script.nodes.map(({ core }) => `= ${describeStatus(core.status())}`);
    return `${[...this.#lines, ...end].join('\n')}\n`;
  }

  /** Settles and records every message on the wire. */
  settleAndRecord(drops: (message: Message) => boolean = () => false): void {
    this.script.settle((message) => {
      const lost = drops(message);
      this.#lines.push(`    ${lost ? 'lost ' : ''}${describeMessage(message)}`);
      return lost;
    });
  }
}

function touching(id: number): (message: Message) => boolean {
  return ({ from, to }) => from === id || to === id;
}

describe('golden traces', () => {
  it('an election and the first command', async () => {
    const scenario = new Scenario([1, 2, 3]);
    scenario.step('The startup vote promises have expired; node 1 campaigns, wins and commits an empty entry of its term.', (script) => {
      script.advance(300);
      script.campaign(1);
      scenario.settleAndRecord();
    });
    scenario.step('A command travels to both followers and commits once two disks hold it.', (script) => {
      script.propose(1, Uint8Array.of(1, 2, 3));
      scenario.settleAndRecord();
    });
    await expect(scenario.text).toMatchFileSnapshot('election.golden');
  });

  it('a crash of the leader: vote promise, suspicion, successor', async () => {
    const scenario = new Scenario([1, 2, 3]);
    scenario.step('Node 1 leads and names a successor in its heartbeats.', (script) => {
      script.elect(1);
      script.run(6);
    });
    scenario.step('Its streams break. Both followers suspect it, but keep the vote promise until it expires; then node 2 leads.', (script) => {
      for (const id of [2, 3]) script.step(id, { type: 'peerUnreachable', peer: 1 });
      for (let i = 0; i < 17; i++) {
        script.tick(1, [2, 3]);
        script.settle(touching(1));
      }
    });
    await expect(scenario.text).toMatchFileSnapshot('leader-crash.golden');
  });

  it('a leadership transfer: revoke, stop, TimeoutNow', async () => {
    const scenario = new Scenario([1, 2, 3]);
    scenario.step('Node 1 leads.', (script) => {
      script.elect(1);
      script.run(3);
    });
    scenario.step('It transfers leadership to node 3: the lease is revoked, and no node campaigns yet.', (script) => {
      script.transfer(1, 3);
      scenario.settleAndRecord();
    });
    scenario.step('Its reconcilers stopped: node 3 campaigns regardless of vote promises.', (script) => {
      script.step(1, { type: 'reconcilerStopped', term: 2 });
      scenario.settleAndRecord();
    });
    await expect(scenario.text).toMatchFileSnapshot('leadership-transfer.golden');
  });

  it('a diverging follower is repaired, a far-behind one gets a snapshot', async () => {
    const scenario = new Scenario([1, 2, 3]);
    scenario.step('Node 3 misses four commands, which are then compacted away.', (script) => {
      script.elect(1);
      for (let i = 0; i < 4; i++) script.propose(1, Uint8Array.of(i));
      script.settle(touching(3));
      script.compact(1);
    });
    scenario.step('It comes back: the probe fails, the snapshot is sent, replication continues after it.', (script) => {
      script.tick(3, [1]);
      scenario.settleAndRecord();
      script.propose(1, Uint8Array.of(9));
      scenario.settleAndRecord();
    });
    await expect(scenario.text).toMatchFileSnapshot('snapshot.golden');
  });

  it('a joint change with automatic leave', async () => {
    const scenario = new Scenario([1, 2, 3], [4, 5]);
    scenario.step('Node 1 leads three voters; nodes 4 and 5 are learners.', (script) => {
      script.elect(1);
      script.run(3);
    });
    scenario.step('Both are promoted together: a joint phase, left automatically as soon as it is applied.', (script) => {
      const addVoter = (id: number) => ({ type: 'addVoter', member: { id, uuid: `uuid-${id}` } }) as const;
      script.change(1, { transition: 'auto', steps: [addVoter(4), addVoter(5)] });
      script.settle();
      script.run(4);
    });
    await expect(scenario.text).toMatchFileSnapshot('joint-change.golden');
  });
});
