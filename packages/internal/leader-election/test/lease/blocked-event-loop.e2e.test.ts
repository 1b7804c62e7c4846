/** A thread cannot follow an injected clock, so these tests wait in real time. Each has a standby. */
import { once } from 'node:events';
import { join } from 'node:path';
import { build } from 'esbuild';
import { describe, expect, it, vi } from 'vitest';
import { beyondLeaseMs, BlockingScene, patiently, replicaFile, temporaryFolder } from './blocking-scene.ts';

const slow = { timeout: 120_000 };
const leaseWrites = { verb: 'patch', resource: 'leases.coordination.k8s.io' };

describe('a leader that blocks its event loop for longer than the Lease lasts', slow, () => {
  it('keeps the Lease, writes afterwards, and resumes its own renewals', async () => {
    const scene = await BlockingScene.withThread({ trust: '--use-openssl-ca' });
    scene.send(beyondLeaseMs, 'write');
    await scene.printed('written');
    await scene.renewed();
    expect(scene.events).toEqual(['written']);
    expect(scene.standbyTerms).toEqual([]);
  });

  it('logs no warning about its own request that was in flight', async () => {
    const scene = await BlockingScene.withThread();
    const slowResponse = scene.api.inject(leaseWrites, { delayMs: 500, times: 1 });
    await vi.waitUntil(() => slowResponse.hits === 1, { ...patiently, interval: 10 });
    scene.send(3_000, 'write');
    await scene.printed('written');
    await scene.renewed();
    expect(scene.warnings).toEqual([]);
  });

  it('keeps the Lease in a minified bundle, and with a CA that only the main thread was told to trust', async () => {
    const file = join(await temporaryFolder(), 'main.mjs');
    await build({
      entryPoints: [replicaFile],
      outfile: file,
      conditions: ['@k8sop/source'],
      external: ['@kubernetes/client-node'],
      banner: { js: "const require = process.getBuiltinModule('node:module').createRequire(import.meta.url);" },
      bundle: true,
      platform: 'node',
      format: 'esm',
      target: 'node22',
      minify: true,
      keepNames: true,
    });
    const scene = await BlockingScene.withThread({ file, trust: 'setDefaultCACertificates' });
    scene.send(beyondLeaseMs, 'write');
    await expect.poll(() => scene.events, patiently).toEqual(['written']);
  });

  it('is not hung while one reconcile begins after another, even in one turn of the event loop', async () => {
    const scene = await BlockingScene.withThread({ maxBlockMs: 3_000 });
    scene.send(2_500, 'check', 2_500, 'check', 2_500, 'check', 2_500, 'write');
    await expect.poll(() => scene.events, patiently).toEqual(['written']);
  });

  // Invariant `bounded-renewal`.
  it('gives the Lease up if it hangs', async () => {
    const scene = await BlockingScene.withThread({ maxBlockMs: 3_000 });
    scene.send(Number.POSITIVE_INFINITY);
    await scene.standbyLeads();
    expect(scene.events).toEqual([]);
  });

  // Invariant `bounded-renewal`.
  it('sends no write if it was partitioned meanwhile', async () => {
    const scene = await BlockingScene.withThread();
    scene.send(beyondLeaseMs, 'write');
    scene.proxy.cut();
    await scene.standbyLeads();
    await expect.poll(() => scene.events, patiently).toEqual(['aborted', 'LEADERSHIP_LOST']);
  });

  it('does not renew a Lease that a user has given to another holder', async () => {
    const scene = await BlockingScene.withThread();
    scene.send(beyondLeaseMs, 'write');
    await scene.giveLeaseTo('another');
    await expect.poll(() => scene.events, patiently).toEqual(['aborted', 'LEADERSHIP_LOST']);
  });
});

describe('the renewal thread', slow, () => {
  it('does not start in a process that never blocks, even if the API server is slow', async () => {
    const scene = await BlockingScene.start();
    const fault = scene.api.inject(leaseWrites, { delayMs: 1_900, times: 2 });
    await expect.poll(() => fault.hits, patiently).toBe(2);
    await scene.renewed();
    expect(scene.events).not.toContain('thread starts');
  });

  // Invariant `bounded-renewal`.
  it('lets a thawed leader begin nothing', async () => {
    const scene = await BlockingScene.withThread();
    scene.send('freeze', 1_000, 'write'); // after the thaw, the thread runs first
    await scene.standbyLeads();
    scene.api.trace.clear();
    scene.leader.kill('SIGCONT');
    await expect.poll(() => scene.events, patiently).toEqual(['aborted', 'LEADERSHIP_LOST']);
    expect(scene.api.trace.requests({ verb: 'create' })).toEqual([]);
  });

  it('logs the first of its failed requests', async () => {
    const scene = await BlockingScene.withThread();
    scene.send(4_500, 'write');
    const throttling = scene.api.inject(leaseWrites, { status: 429 });
    await scene.printed('LEADERSHIP_LOST');
    const ofThread = (): string[] => scene.warnings.filter((line) => line.includes('thread'));
    await vi.waitUntil(() => ofThread().length > 0, patiently);
    expect(throttling.hits).toBeGreaterThan(1);
    expect(ofThread()).toEqual([
      'lease: a request of the renewal thread failed: the API server responded with HTTP 429',
    ]);
  });

  it('does not hold the Lease back in a leadership transfer', async () => {
    const scene = await BlockingScene.withThread();
    scene.send(3_000, 'transfer');
    await scene.standbyLeads();
    await expect.poll(() => scene.events, patiently).toEqual(['aborted', 'released']);
  });

  it('ends at shutdown, which releases the Lease that it has renewed', async () => {
    const scene = await BlockingScene.withThread();
    scene.send(beyondLeaseMs);
    scene.leader.stdin.end();
    expect(await once(scene.leader, 'close')).toEqual([0, null]);
    expect(scene.events.toSorted()).toEqual(['aborted', 'closed', 'released', 'thread ended']);
    await scene.standbyLeads();
  });
});
