/**
 * A peer that was down for long is connected again within a second of its return: the backoff stays short, whether the
 * peer is down for two seconds or for an hour, and each attempt dials again, so that the first after its return
 * succeeds.
 */
import { setImmediate } from 'node:timers/promises';
import type { PeerDiscovery } from '@k8sop/raft-core';
import { expect, it, vi } from 'vitest';
import { freePorts } from './free-ports.ts';
import { type AddressBook, discoveryOf, TestNode } from './node.ts';

/** Attempts after which the backoff stops growing: 20, 40, 80, 160, 320, 500, 500 ms. */
const attemptsToLongestWait = 8;
const waitsMs: number[] = [];

vi.mock(import('node:timers/promises'), async (original) => {
  const timers = await original();
  const setTimeout: typeof timers.setTimeout = (delayMs, ...rest) => {
    waitsMs.push(delayMs ?? 0);
    return timers.setTimeout(delayMs, ...rest);
  };
  return { ...timers, setTimeout };
});

it('reconnects at the first attempt after the backoff has reached its cap, which is short', async () => {
  const [port = 0] = await freePorts(1);
  const book: AddressBook = new Map([[2, port]]);
  let failedAttempts = 0;
  const discovery: PeerDiscovery = { ...discoveryOf(book), refresh: () => void (failedAttempts += 1) };
  await using a = await TestNode.start(1, book, { discovery });
  a.transport.setPeers([2]);
  while (failedAttempts < attemptsToLongestWait) await setImmediate();
  expect(a.unreachable.length).toBeGreaterThanOrEqual(attemptsToLongestWait - 1);

  await using b = await TestNode.start(2, book, { port });
  const inProgress = failedAttempts + 1;
  await b.until(() => b.connected.some(({ id }) => id === 1));
  expect(failedAttempts).toBeLessThanOrEqual(inProgress);
  expect(Math.max(...waitsMs.filter((_, i) => i < inProgress))).toBeLessThanOrEqual(600);
  expect(Math.max(...waitsMs)).toBeGreaterThan(300);
});
