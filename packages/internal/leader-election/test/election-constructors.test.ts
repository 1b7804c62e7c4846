import { expect, it } from 'vitest';
import { LeaseElection, RaftConfig } from '../src/index.ts';

it('RaftConfig accepts a setting only through its setter, which checks it', () => {
  // @ts-expect-error: there is no second parameter
  const config = new RaftConfig('shop', { maxVoters: 2 });
  expect(config.nodeId(0).peers({ 0: '127.0.0.1:7000' }).settings().maxVoters).toBe(5);
});

it('LeaseElection accepts a setting only through its setter', () => {
  // @ts-expect-error: there is no second parameter
  const election = new LeaseElection('shop', { namespace: 'other' });
  expect(election.needs().namespace).toBeUndefined();
});
