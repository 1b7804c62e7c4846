/** Ports that the nodes of a test must know before they start. */
import { randomInt } from 'node:crypto';
import { createServer } from 'node:net';

/** A multiple of 10 for which the ports 1 to 9 and 101 to 109 above it are free, below the range that the system assigns. */
export async function freeBase(): Promise<number> {
  const offsets = [0, 100].flatMap((from) => Array.from({ length: 9 }, (_, index) => from + index + 1));
  for (let base = 20_010 + 10 * randomInt(1_000); base < 32_000; base += 10) {
    if ((await Promise.all(offsets.map((offset) => canListen(base + offset)))).every(Boolean)) return base;
  }
  throw new Error('found no range of free ports');
}

function canListen(port: number): Promise<boolean> {
  return new Promise((resolve) => {
    const server = createServer().once('error', () => resolve(false));
    server.listen(port, '127.0.0.1', () => server.close(() => resolve(true)));
  });
}
