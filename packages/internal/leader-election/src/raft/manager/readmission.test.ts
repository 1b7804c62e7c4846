import { nodeIdOf } from '@k8sop/raft-core';
import { expect, it } from 'vitest';
import { Readmission } from './readmission.ts';

it.each([
  { counts: [1, 3], rejoins: ['asks'] },
  { counts: [1, undefined, 3, 3], rejoins: ['asks'] },
  { counts: [1, 3, 2, 3], rejoins: ['aborted', 'asks'] },
  { counts: [1, undefined], rejoins: [] },
  { counts: [3, 4], rejoins: [] },
])('ordinal 2 rejoins only when a number includes it again: followReplicas of $counts', ({ counts, rejoins }) => {
  const signals: AbortSignal[] = [];
  const readmission = new Readmission(nodeIdOf(2));
  readmission.rejoin = (signal) => void signals.push(signal);
  for (const range of counts.map(rangeOf)) readmission.follow(range);
  expect(signals.map(stateOf)).toEqual(rejoins);
});

function rangeOf(end: number | undefined) {
  return end === undefined ? undefined : { start: 0, end };
}

function stateOf({ aborted }: AbortSignal): string {
  return aborted ? 'aborted' : 'asks';
}
