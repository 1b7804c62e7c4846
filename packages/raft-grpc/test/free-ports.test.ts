import { expect, it } from 'vitest';
import { portRange } from './free-ports.ts';

/** Sends nothing: `fetch` checks the port before it calls the dispatcher. */
async function isBlocked(port: number): Promise<boolean> {
  const reached = new Error('reached the dispatcher');
  const dispatch = (): never => {
    throw reached;
  };
  const request = fetch(`http://127.0.0.1:${port}`, { dispatcher: { dispatch } as never });
  return (await request.catch((error: Error) => error.cause)) !== reached;
}

it('has no port that fetch blocks', async () => {
  const ports = Array.from({ length: portRange.count }, (_, offset) => portRange.first + offset);
  const blocked = await Promise.all(ports.map(isBlocked));
  expect(ports.filter((_, position) => blocked[position])).toEqual([]);
});
