import { beforeEach, describe, expect, it } from 'vitest';
import { manualClock } from '../store/manual-clock.ts';
import { seededRandom } from '../store/random-source.ts';
import { AtomicSteps } from './atomic-steps.ts';

const clock = manualClock();
let steps: AtomicSteps;
beforeEach(() => {
  steps = new AtomicSteps(clock, seededRandom(1));
});

describe('a step', () => {
  it('without external calls completes synchronously', () => {
    expect(steps.run(() => 1)).toBe(1);
    expect(() => steps.run(() => JSON.parse('{'))).toThrow(SyntaxError);
  });

  it('is rerun from the start once its call returns, and makes each call once', async () => {
    const calls: string[] = [];
    const respond = (text: string): Promise<string> => Promise.resolve(`${text}!`).finally(() => calls.push(text));
    let tries = 0;
    const done = steps.run(() => {
      tries++;
      const first = steps.call('a', () => respond('a'));
      return steps.call(first, () => respond(first));
    });
    expect(await done).toBe('a!!');
    expect({ calls, tries }).toEqual({ calls: ['a', 'a!'], tries: 3 });
  });

  it('receives the error of a failed call', async () => {
    const done = steps.run(() => steps.call('a', () => Promise.reject(new RangeError('far'))));
    await expect(done).rejects.toThrow('far');
  });

  it('is rerun even if it caught the pending call as a failure', async () => {
    const done = steps.run(() => {
      try {
        return steps.call('a', () => Promise.resolve('answered'));
      } catch {
        return 'failed';
      }
    });
    expect(await done).toBe('answered');
  });

  it('makes independent calls concurrently', async () => {
    const calls: number[] = [];
    let tries = 0;
    const double = (n: number): number => steps.call(`${n}`, () => Promise.resolve(2 * n).finally(() => calls.push(n)));
    const done = steps.run(() => {
      tries++;
      steps.prefetch([1, 2, 2, 3], double);
      return [1, 2, 3].map(double);
    });
    expect(await done).toEqual([2, 4, 6]);
    expect({ calls, tries }).toEqual({ calls: [1, 2, 3], tries: 2 });
  });

  it('keeps its time and its random values when it is rerun', async () => {
    const seen: unknown[] = [];
    const done = steps.run(() => {
      seen.push([steps.clock.nowMs(), steps.random.uuid(), steps.random.below(100)]);
      steps.call('a', () => clock.advance('1s'));
    });
    await done;
    expect(seen[1]).toEqual(seen[0]);
    expect(steps.clock.nowMs()).toBe(clock.nowMs());
  });

  it('draws new values for the next object once one has been stored', async () => {
    const stored: string[] = [];
    await steps.run(() => {
      while (stored.length < 3) {
        const uid = steps.random.uuid();
        steps.call(uid, () => Promise.resolve());
        stored.push(uid);
        steps.committed();
      }
    });
    expect(new Set(stored).size).toBe(3);
  });

  it('times out after 34 seconds, or when it keeps making new calls', async () => {
    const slow = steps.run(() => steps.call(`${Math.random()}`, () => clock.advance('20s')));
    await expect(slow).rejects.toMatchObject({ code: 504, message: expect.stringContaining('deadline exceeded') });
    const endless = steps.run(() => steps.call(`${Math.random()}`, () => Promise.resolve()));
    await expect(endless).rejects.toMatchObject({ code: 504 });
  });
});

it('an external call outside of a step throws', () => {
  expect(() => steps.call('a', () => Promise.resolve())).toThrow(TypeError);
});
