/** Seeded histories of what administrators and accidents do to the disks of a cluster. `disk-simulation.ts` runs them. */
import { Prng } from '../../src/core/prng.ts';

const weights = {
  write: 10,
  start: 6,
  startAll: 3,
  crash: 3,
  wipe: 2,
  partition: 2,
  heal: 2,
  promote: 4,
  backup: 2,
  restoreByMistake: 1,
  recoverFromSurvivor: 1,
  recoverFromBackup: 1,
  repair: 2,
  promoteUnderLoad: 1,
  returnReplacedDisk: 1,
  joinAsDuplicate: 1,
} as const;

export interface DiskStep {
  readonly action: keyof typeof weights;
  readonly id: number;
  /** Selects a peer, a backup, the moment of a crash, or the speed of a disk. */
  readonly choice: number;
  /** The ticks that pass after the action. */
  readonly ticks: number;
}

export interface DiskHistory {
  readonly seed: number;
  readonly size: number;
  readonly steps: readonly DiskStep[];
}

export function diskHistory(seed: number): DiskHistory {
  const prng = new Prng(seed, 0);
  const size = prng.below(3) === 0 ? 5 : 3;
  const actions = Object.entries(weights).flatMap(([action, weight]) => Array.from({ length: weight }, () => action));
  const steps = Array.from({ length: 80 }, () => ({
    action: actions[prng.below(actions.length)] as DiskStep['action'],
    id: 1 + prng.below(size),
    choice: prng.below(60),
    ticks: prng.below(2) === 0 ? prng.below(3) : prng.below(50),
  }));
  return { seed, size, steps };
}
