import { Worker } from 'node:worker_threads';
import { describe, expect, it } from 'vitest';
import { SharedLease } from './shared-lease.ts';

function manualLease(): { lease: SharedLease; at: (ms: number) => void } {
  let nowNs = 1_000_000_000n;
  return { lease: new SharedLease(undefined, () => nowNs), at: (ms) => void (nowNs = BigInt(ms) * 1_000_000n) };
}

describe('the shared lease', () => {
  it('is not held before it is granted', () => {
    expect(manualLease().lease.read().remainingMs).toBeLessThanOrEqual(0);
  });

  it('is held until validUntilMs, to the millisecond, and renewals extend it', () => {
    const { lease, at } = manualLease();
    lease.publish({ generation: 1, term: 7, validUntilMs: 1_120 });
    at(1_119);
    expect(lease.remainingMsOf({ generation: 1, term: 7 })).toBe(1);
    lease.publish({ generation: 1, term: 7, validUntilMs: 1_150 });
    at(1_149);
    expect(lease.remainingMsOf({ generation: 1, term: 7 })).toBe(1);
    at(1_150);
    expect(lease.remainingMsOf({ generation: 1, term: 7 })).toBe(0);
  });

  it('is held when it was renewed while the reader was paused, and publish returns whether a reader may have seen it expired', () => {
    const lease = { generation: 1, term: 7 };
    const clock = { ms: 1_000, look: (): void => {} };
    const reader = new SharedLease(undefined, () => {
      clock.look();
      return BigInt(clock.ms) * 1_000_000n;
    });
    const writer = new SharedLease(reader.buffer, () => BigInt(clock.ms) * 1_000_000n);
    writer.publish({ ...lease, validUntilMs: 1_100 });
    clock.look = () => {
      clock.look = () => {};
      expect(writer.publish({ ...lease, validUntilMs: 1_200 })).toBe(true);
      clock.ms = 1_101;
    };
    expect(reader.remainingMsOf(lease)).toBe(99);
    clock.ms = 1_200;
    expect(writer.publish({ ...lease, validUntilMs: 1_300 })).toBe(false);
  });

  it('is not held for another term or generation, or after a revocation', () => {
    const { lease } = manualLease();
    lease.publish({ generation: 1, term: 7, validUntilMs: 2_000 });
    expect(lease.remainingMsOf({ generation: 1, term: 6 })).toBe(0);
    expect(lease.remainingMsOf({ generation: 0, term: 7 })).toBe(0);
    lease.revoke();
    expect(lease.remainingMsOf({ generation: 1, term: 7 })).toBeLessThanOrEqual(0);
  });

  it('is not held after the consensus thread has died in the middle of a grant', () => {
    const { lease } = manualLease();
    lease.publish({ generation: 1, term: 7, validUntilMs: 2_000 });
    const grantEpoch = 3;
    Atomics.add(new BigInt64Array(lease.buffer), grantEpoch, 1n); // the first of the two steps of `publish`
    expect(lease.read().remainingMs).toBe(0);
    expect(lease.remainingMsOf({ generation: 1, term: 7 })).toBe(0);
  });

  it('counts grants and revocations, not renewals', () => {
    const { lease } = manualLease();
    lease.publish({ generation: 1, term: 7, validUntilMs: 2_000 });
    const { epoch } = lease.read();
    lease.publish({ generation: 1, term: 7, validUntilMs: 2_100 });
    expect(lease.read().epoch).toBe(epoch);
    lease.revoke();
    lease.publish({ generation: 1, term: 8, validUntilMs: 2_200 });
    expect(lease.read().epoch).toBe(epoch + 4);
  });

  it("reports the time since each thread's last heartbeat", () => {
    const { lease, at } = manualLease();
    expect(lease.sinceBeatMs('main')).toBe(-1);
    lease.beat('main');
    at(16_000);
    lease.beat('consensus');
    expect([lease.sinceBeatMs('main'), lease.sinceBeatMs('consensus')]).toEqual([15_000, 0]);
  });

  it('never mixes two grants while another thread writes as fast as it can', async () => {
    const lease = new SharedLease();
    const program = `
      import { workerData } from 'node:worker_threads';
      import { SharedLease } from ${JSON.stringify(new URL('./shared-lease.ts', import.meta.url).href)};
      const lease = new SharedLease(workerData);
      for (let n = 1; n <= 100_000; n++) lease.publish({ generation: n, term: n, validUntilMs: Number.MAX_SAFE_INTEGER / 1e6 });`;
    const writer = new Worker(new URL(`data:text/javascript,${encodeURIComponent(program)}`), {
      workerData: lease.buffer,
    });
    const over = new Promise<number>((resolve) => writer.once('exit', resolve));
    let running = true;
    void over.then(() => (running = false));
    const mixed: unknown[] = [];
    while (running) {
      for (let i = 0; i < 1_000; i++) {
        const found = lease.read();
        mixed.push(...[found].filter(({ generation, term }) => generation !== term));
      }
      await new Promise((done) => setImmediate(done));
    }
    expect(await over).toBe(0);
    expect(mixed).toEqual([]);
  });
});
