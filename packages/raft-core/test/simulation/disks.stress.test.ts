/** Invariant `safe-start`, in seeded histories. */
import { expect, it } from 'vitest';
import { diskHistory } from './disk-history.ts';
import { emptyDiskCounts, runDiskHistory } from './disk-simulation.ts';

it('no leader lacks an acknowledged write after wipes, restarts, backups and restores', async () => {
  const counts = emptyDiskCounts();
  for (let seed = 1; seed <= 12; seed++) {
    const violation = await runDiskHistory(diskHistory(seed), counts).catch(String);
    expect(violation, `repeat: npm run lab -- sim disks --runs 1 --seed ${seed}`).toBeUndefined();
  }
  expect(Object.values(counts)).not.toContain(0);
});
