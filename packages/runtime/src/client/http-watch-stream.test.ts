import { describe, expect, it } from 'vitest';
import type { KubeObject } from '../object/kube-object.ts';
import { HttpWatchStream } from './http-watch-stream.ts';

function attached(): { stream: HttpWatchStream<KubeObject>; calls: string[] } {
  const calls: string[] = [];
  const stream = new HttpWatchStream<KubeObject>({ complete: (object) => object });
  stream.attach({
    pause: () => calls.push('pause'),
    resume: () => calls.push('resume'),
    abort: () => calls.push('abort'),
  });
  return { stream, calls };
}

const event = (type: string, padding = ''): Buffer =>
  Buffer.from(`${JSON.stringify({ type, object: { metadata: { name: 'a' }, padding } })}\n`);

async function readAll(stream: HttpWatchStream<KubeObject>): Promise<string[][]> {
  const batches: string[][] = [];
  for await (const batch of stream) {
    batches.push(batch.map(({ type }) => type));
  }
  return batches;
}

describe('HttpWatchStream', () => {
  it('yields one batch per chunk and returns at the end', async () => {
    const { stream } = attached();
    stream.receive(Buffer.concat([event('ADDED'), event('MODIFIED')]));
    stream.receive(event('DELETED'));
    stream.finish();
    expect(await readAll(stream)).toEqual([['ADDED', 'MODIFIED'], ['DELETED']]);
  });

  it('pauses the socket while 1 MiB is unread, and resumes once that is consumed', async () => {
    const { stream, calls } = attached();
    stream.receive(event('ADDED', 'x'.repeat(600_000)));
    expect(calls).toEqual([]);
    stream.receive(event('ADDED', 'x'.repeat(600_000)));
    expect(calls).toEqual(['pause']);
    const reading = stream[Symbol.asyncIterator]();
    await reading.next();
    expect(calls).toEqual(['pause', 'resume']);
    await reading.return(undefined);
  });

  it('yields events that arrive while the socket is being resumed', async () => {
    const line = event('ADDED');
    const rest = [line.subarray(20)];
    const stream = new HttpWatchStream<KubeObject>({ complete: (object) => object });
    const resume = (): void => rest.splice(0).forEach((chunk) => stream.receive(chunk));
    stream.attach({ pause: () => {}, resume, abort: () => {} });
    stream.receive(line.subarray(0, 20));
    const reading = stream[Symbol.asyncIterator]();
    expect((await reading.next()).value).toMatchObject([{ type: 'ADDED' }]);
    await reading.return(undefined);
  });

  it('closes the socket when the consumer stops iterating', async () => {
    const { stream, calls } = attached();
    stream.receive(event('ADDED'));
    const reading = stream[Symbol.asyncIterator]();
    await reading.next();
    await reading.return(undefined);
    stream.close();
    expect(calls).toEqual(['resume', 'abort']);
  });

  it("yields the earlier events, then throws the connection's error", async () => {
    const { stream } = attached();
    stream.receive(event('ADDED'));
    stream.fail(new Error('reset'));
    const reading = stream[Symbol.asyncIterator]();
    expect((await reading.next()).done).toBe(false);
    await expect(reading.next()).rejects.toThrow('reset');
  });

  it('throws when the response ends in the middle of a line', async () => {
    const { stream } = attached();
    stream.receive(event('ADDED').subarray(0, 20));
    stream.finish();
    await expect(readAll(stream)).rejects.toMatchObject({ code: 'STREAM_CORRUPT' });
  });

  it('yields the status of an ERROR event, and reports an unknown event type as ERROR', async () => {
    const { stream } = attached();
    stream.receive(Buffer.from('{"type":"ERROR","object":{"kind":"Status","code":410,"message":"too old"}}\n'));
    stream.receive(event('RENAMED'));
    stream.finish();
    const events = [];
    for await (const batch of stream) {
      events.push(...batch);
    }
    expect(events).toEqual([
      { type: 'ERROR', status: { code: 410, message: 'too old' } },
      { type: 'ERROR', status: { code: 500, message: 'unknown watch event type: RENAMED' } },
    ]);
  });
});
