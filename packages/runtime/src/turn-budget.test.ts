import { setImmediate as nextTurn } from 'node:timers/promises';
import { expect, it } from 'vitest';
import { ManualClock } from './testing/manual-clock.ts';
import { TurnBudget } from './turn-budget.ts';

it('is spent after its limit within one turn, and reset in the next', async () => {
  const clock = new ManualClock();
  const budget = new TurnBudget(clock, 5);
  expect(budget.spent).toBe(false);
  clock.advance(4);
  expect(budget.spent).toBe(false);
  clock.advance(1);
  expect(budget.spent).toBe(true);
  await budget.giveWay();
  expect(budget.spent).toBe(false);
});

it('excludes idle time from the budget of the event loop', async () => {
  const clock = new ManualClock();
  const budget = new TurnBudget(clock, 5);
  expect(budget.spent).toBe(false);
  await nextTurn();
  clock.advance(1_000);
  expect(budget.spent).toBe(false);
});

it('resumes all callers together, so that they advance in step', async () => {
  const budget = new TurnBudget(new ManualClock(), 5);
  const steps: string[] = [];
  const work = async (name: string): Promise<void> => {
    await budget.giveWay();
    steps.push(`${name} begins`);
    await Promise.resolve();
    steps.push(`${name} ends`);
  };
  await Promise.all([work('a'), work('b')]);
  expect(steps).toEqual(['a begins', 'b begins', 'a ends', 'b ends']);
});
