/** Ports for processes that others must know before they start, or while they are down. */
import { randomInt } from 'node:crypto';
import { once } from 'node:events';
import { createServer } from 'node:net';

/**
 * `fetch` blocks some ports up to 10,080, and the apps' tests use those above 20,000. Systems assign still higher ones, so another
 * process could be given such a port while its owner is down.
 */
export const portRange = { first: 11_000, count: 9_000 };
const workers = 10;
const portsPerWorker = portRange.count / workers;

const worker = Number(process.env['VITEST_POOL_ID'] ?? 0) % workers;
let next = randomInt(portsPerWorker); // other test runs may use the same range

/** Distinct free ports on loopback. They stay the caller's while nothing listens on them. */
export async function freePorts(count: number): Promise<readonly number[]> {
  const ports: number[] = [];
  while (ports.length < count) {
    const port = portRange.first + worker * portsPerWorker + (next % portsPerWorker);
    next += 1;
    if (await isFree(port)) ports.push(port);
  }
  return ports;
}

/** The first of `count` consecutive ports from `freePorts`. */
export async function firstOfFreePorts(count: number): Promise<number> {
  for (;;) {
    const [first = 0, ...others] = await freePorts(count);
    if (others.every((port, position) => port === first + position + 1)) return first;
  }
}

/** Whether nothing listens on a port of this machine. */
async function isFree(port: number): Promise<boolean> {
  const server = createServer();
  try {
    await once(server.listen(port, '127.0.0.1'), 'listening');
    return true;
  } catch {
    return false;
  } finally {
    await new Promise((closed) => server.close(closed));
  }
}
