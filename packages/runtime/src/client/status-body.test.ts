import { expect, it } from 'vitest';
import { parseStatusError } from './status-body.ts';

it.each([
  [
    401,
    'http://api.example',
    'no entry; without TLS no credentials are sent to other machines; write https: as server of the kubeconfig',
  ],
  [401, 'https://api.example', 'no entry'],
  [401, 'http://127.0.0.1:1', 'no entry'],
  [403, 'http://api.example', 'no entry'],
])('HTTP %i from %s has the missing-TLS hint only if credentials were withheld', (status, origin, message) => {
  const response = { status, body: Buffer.from('no entry'), retryAfterMs: undefined };
  expect(parseStatusError(response, 'GET /api', origin).message).toBe(message);
});
