/**
 * The configured election timeout is a floor. Raised timeouts are stored in the log, where they outlast a change of the configuration, and
 * the user who sees such a raise is the one who configures a longer timeout.
 */
import { isRaftError, type RaftDriver, type Timing } from '@k8sop/raft-core';

const intervalMs = 1_000;

/** Until the driver closes: as the leader, replaces a shorter timing of the cluster by the configured one. */
export function keepTimingFloor(driver: RaftDriver, configured: Timing, problem: (message: string) => void): void {
  const check = (): void => {
    const { role, timing } = driver.status();
    if (role !== 'leader' || timing.electionTimeoutMs >= configured.electionTimeoutMs) return;
    driver.changeTiming(configured).catch((error: unknown) => {
      // After a lost leadership or a dropped proposal, the next check of the leader tries again.
      if (!isRaftError(error)) problem(`the configured election timeout is not in force: ${String(error)}`);
    });
  };
  const timer = setInterval(check, intervalMs).unref();
  void driver.closed.then(() => clearInterval(timer));
}
