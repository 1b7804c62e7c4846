import { expect, it } from 'vitest';
import type { RoleChange } from '../thread/raft-thread-protocol.ts';
import { RoleLog } from './role-log.ts';

const change = (role: RoleChange['role'], term: number, leaderId = 0): RoleChange => ({
  role,
  term,
  leaderId,
  atMs: 0,
});
const retries = (term: number): RoleChange[] =>
  Array.from({ length: 100 }, () => [change('preCandidate', term), change('follower', term)]).flat();

it('logs each role once per term while there is no leader, and again after each leader', () => {
  const log = new RoleLog();
  const changes = [...retries(3), change('follower', 3, 2), ...retries(3), ...retries(4)];
  expect(changes.filter((one) => log.shouldLog(one))).toEqual([
    ...retries(3).slice(0, 2),
    change('follower', 3, 2),
    ...retries(3).slice(0, 2),
    ...retries(4).slice(0, 2),
  ]);
});
