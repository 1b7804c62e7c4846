import { expect, it } from 'vitest';
import { StatusError } from '../client/status-error.ts';
import { RuntimeError } from '../errors.ts';
import { ManualClock } from '../testing/manual-clock.ts';
import { UnseenWrites } from './unseen-writes.ts';

const secrets = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };

it.each([
  ['a lost response', new RuntimeError('WRITE_OUTCOME_UNKNOWN', 'lost'), true],
  ['an abort', new RuntimeError('LEADERSHIP_LOST', 'aborted'), true],
  ['a timeout of etcd', new StatusError('timed out', { code: 500, reason: 'InternalError' }), true],
  ['a conflict', new StatusError('changed', { code: 409, reason: 'Conflict' }), false],
])('knows whether a write may be stored after %s, for five minutes', (_name, error, isUnseen) => {
  const clock = new ManualClock();
  const writes = new UnseenWrites(clock);
  writes.noteFailure(secrets, error);
  clock.advance(299_000);
  expect([writes.has(secrets), writes.has({ ...secrets, kind: 'Pod', plural: 'pods' })]).toEqual([isUnseen, false]);
  clock.advance(1_000);
  expect(writes.has(secrets)).toBe(false);
});
