import { describe, expect, it } from 'vitest';
import { fingerprintOf, messageWithCauses } from './failure-message.ts';

const circular = new Error('a', { cause: new Error('b') });
(circular.cause as Error).cause = circular;
const unreadable = Object.defineProperty(new Error('outer'), 'cause', {
  get: () => {
    throw new Error('no');
  },
});

describe('the message of a failure', () => {
  it.each([
    { why: 'has every cause', error: new Error('a', { cause: new Error('b', { cause: 'c' }) }), line: 'a: b: c' },
    { why: 'has a quoted cause once', error: new Error('get: boom', { cause: new Error('boom') }), line: 'get: boom' },
    {
      why: 'has the members of an AggregateError',
      error: new TypeError('fetch failed', { cause: new AggregateError([new Error('v6'), new Error('v4')]) }),
      line: 'fetch failed: v6: v4',
    },
    { why: 'omits a cause that is data', error: new Error('a', { cause: { token: 'secret' } }), line: 'a' },
    { why: 'ends for a circular chain', error: circular, line: 'a: b' },
    { why: 'survives a cause that cannot be read', error: unreadable, line: 'outer' },
  ])('$why', ({ error, line }) => {
    expect(messageWithCauses(error)).toBe(line);
  });
});

describe('two messages', () => {
  it.each([
    ['HTTP 500 (5d9c1a52-7a3e-4b0f-9c11-0e6f2b7d8a10)', 'HTTP 500 (0b1e44f7-19aa-4c52-8d03-77c1e5f0a9b2)'],
    ['busy at 2026-03-01T10:00:00.123Z', 'busy at 2026-03-02T11:30:07.9Z'],
    ['busy at 1772359200123', 'busy at 1772359207456'],
    ['failed, request id: 7', 'failed, request id: 8'],
    ['failed {"requestId":"Kx-a"}', 'failed {"requestId":"pQ-b"}'],
    ['req_8fA3 failed', 'req_1bZ9 failed'],
    ['denied (4442587FB7D0A2F9)', 'denied (TX3K8Q1M5N7P9R2S)'],
    ['timeout after 5003 ms', 'timeout after 5011 ms'],
  ])('are the same failure: %s, %s', (a, b) => {
    expect(fingerprintOf(a)).toBe(fingerprintOf(b));
  });

  it.each([
    ['HTTP 404, request id: 7', 'HTTP 500, request id: 7'],
    ['bad request 400', 'bad request 422'],
    ['connect ECONNREFUSED 10.0.0.1:80', 'connect ECONNREFUSED 10.0.0.2:80'],
    ['Secret db-1 is missing', 'Secret db-2 is missing'],
  ])('are different failures: %s, %s', (a, b) => {
    expect(fingerprintOf(a)).not.toBe(fingerprintOf(b));
  });
});
