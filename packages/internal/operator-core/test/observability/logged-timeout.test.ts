import { expect, it, vi } from 'vitest';
import { openDefaultLogger } from '../../src/default-logger.ts';

it.each(['timed out', 'https://app:hunter2@idp timed out'])(
  'logs a DOMException without the constants of its class: %s',
  (message) => {
    using write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
    openDefaultLogger('info').error('failed', { err: new DOMException(message, 'TimeoutError') });
    expect(JSON.parse(String(write.mock.lastCall?.[0])).err).toEqual({
      type: 'DOMException',
      name: 'TimeoutError',
      code: 23,
      message: expect.stringContaining('timed out'),
      stack: expect.any(String),
    });
  },
);
