import * as fc from 'fast-check';
import { expect, it } from 'vitest';
import { DroppedApplyError, PendingApplies } from './pending-applies.ts';

/** Reconciles of one owner apply one object in turn, and some are then aborted. @returns those whose applies finalization drops. */
function dropped(aborts: readonly boolean[]): number[] {
  const pending = new PendingApplies();
  const applies = aborts.map((isAborted) => {
    const reconcile = new AbortController();
    const apply = pending.begin('owner', 'ConfigMap a', reconcile.signal);
    if (isAborted) reconcile.abort();
    return apply;
  });
  pending.dropSuperseded('owner');
  return applies.flatMap(({ assertWanted }, at) => {
    try {
      assertWanted();
      return [];
    } catch {
      return [at];
    }
  });
}

it('drops a waiting apply only for a later reconcile that was not aborted', async () => {
  await fc.assert(
    fc.property(fc.array(fc.boolean(), { maxLength: 6 }), (aborts) => {
      const intact = [...aborts.keys()].filter((at) => !aborts[at]);
      expect(dropped(aborts)).toEqual(intact.slice(0, -1));
    }),
  );
});

it('drops a waiting apply for a later one, although the later reconcile can still be aborted', () => {
  const pending = new PendingApplies();
  const later = new AbortController();
  const waiting = pending.begin('owner', 'ConfigMap a', new AbortController().signal);
  pending.begin('owner', 'ConfigMap a', later.signal);
  pending.dropSuperseded('owner');
  expect(waiting.assertWanted).toThrow(DroppedApplyError);

  later.abort();
  expect(waiting.assertWanted).not.toThrow();
});
