import { describe, expect, it } from 'vitest';
import { type BootstrapFacts, bootstrapVerdict, recreateWaitMs } from './bootstrap-rule.ts';
import type { SelfDescription } from './lost-majority.ts';

const empty = (id: number): [number, SelfDescription] => [
  id,
  {
    id,
    uuid: `u${id}`,
    clusterId: '',
    generation: 0,
    empty: true,
    electorate: { voters: [], outgoing: [], settled: false },
    leaderId: 0,
    leaderSeenMsAgo: -1,
    promiseMs: 150,
  },
];
const member = (id: number, clusterId: string, generation = 1): [number, SelfDescription] => [
  id,
  { ...empty(id)[1], clusterId, generation, empty: false },
];
const facts = (
  responses: readonly [number, SelfDescription][],
  more: Partial<BootstrapFacts> = {},
): BootstrapFacts => ({
  selfId: 1,
  responses: new Map(responses),
  replicas: [1, 2, 3],
  maxVoters: 5,
  heldMs: 0,
  volumesReturn: true,
  isNewSet: false,
  createsPods: false,
  hasSurplusPods: false,
  agreed: false,
  ...more,
});

describe('an empty node without a membership ConfigMap', () => {
  it('joins the latest generation of a cluster that any replica belongs to, whatever else holds', () => {
    const responses = [empty(1), member(2, 'c', 4), member(3, 'c', 5)];
    expect(bootstrapVerdict(facts(responses))).toMatchObject({ type: 'join', clusterId: 'c', generation: 5 });
    const sure = { agreed: true, volumesReturn: false, heldMs: 1e9 };
    expect(bootstrapVerdict(facts([empty(1), member(2, 'c')], sure))).toMatchObject({ type: 'join', clusterId: 'c' });
    const beyond = [empty(1), empty(2), empty(3), member(7, 'c')];
    expect(bootstrapVerdict(facts(beyond))).toMatchObject({ type: 'join', clusterId: 'c' });
  });

  it('bootstraps nothing if it is not among the wanted replicas: it is about to be stopped', () => {
    const verdict = bootstrapVerdict(facts([empty(1), empty(2), empty(3)], { selfId: 4, agreed: true }));
    expect(verdict).toMatchObject({ type: 'wait', why: '3 is not among the wanted replicas' });
  });

  it('bootstraps beside a quarantined state only after a confirmation', () => {
    const holder: [number, SelfDescription] = [2, { ...empty(2)[1], holdsQuarantine: true }];
    const responses = [empty(1), holder, empty(3)];
    expect(bootstrapVerdict(facts(responses, { heldMs: 1e9, isNewSet: true })).type).toBe('quarantined');
    expect(bootstrapVerdict(facts(responses, { agreed: true })).type).toBe('bootstrap');
  });

  it('leaves the choice between several clusters to an administrator', () => {
    const responses = [empty(1), member(2, 'c'), member(3, 'd')];
    expect(bootstrapVerdict(facts(responses, { agreed: true }))).toMatchObject({
      type: 'ask',
      why: expect.stringContaining('c, d'),
    });
  });

  it('bootstraps immediately only if every replica is empty and no other pod exists', () => {
    const all = [empty(1), empty(2), empty(3)];
    const early = { heldMs: recreateWaitMs - 1, isNewSet: true, volumesReturn: false };
    expect(bootstrapVerdict(facts(all)).type).toBe('bootstrap');
    expect(bootstrapVerdict(facts([empty(1), empty(2)], early)).type).toBe('wait'); // the third may be the only voter
    expect(bootstrapVerdict(facts(all, { ...early, hasSurplusPods: true }))).toEqual({
      type: 'wait',
      why: 'of the replicas 0, 1, 2, silent: none; pods from before a scale-down still exist',
    });
  });

  it.each([
    { replicas: 3, silent: [0], isNewSet: false, maxVoters: 5, type: 'ask' }, // scaled up from one
    { replicas: 3, silent: [1], isNewSet: false, maxVoters: 5, type: 'ask' },
    { replicas: 3, silent: [2], isNewSet: false, maxVoters: 5, type: 'bootstrap' },
    { replicas: 3, silent: [0], isNewSet: true, maxVoters: 5, type: 'bootstrap' },
    { replicas: 3, silent: [1, 2], isNewSet: true, maxVoters: 5, type: 'wait' }, // a slow second pod
    { replicas: 3, silent: [1, 2], isNewSet: false, maxVoters: 5, type: 'ask' },
    { replicas: 2, silent: [1], isNewSet: true, maxVoters: 5, type: 'wait' },
    { replicas: 5, silent: [3, 4], isNewSet: false, maxVoters: 5, type: 'bootstrap' },
    { replicas: 5, silent: [0, 1], isNewSet: true, maxVoters: 5, type: 'ask' }, // volumes of an earlier set of three
    { replicas: 5, silent: [3, 4], isNewSet: true, maxVoters: 3, type: 'wait' }, // they may elect among three voters
  ])(
    'with volumes, after the wait: $replicas replicas, silent $silent, new set $isNewSet, $maxVoters voters: $type',
    ({ replicas, silent, isNewSet, maxVoters, type }) => {
      const ids = Array.from({ length: replicas }, (_, index) => index + 1);
      const responses = ids.filter((id) => !silent.includes(id - 1));
      const more = { selfId: responses[0] as number, replicas: ids, maxVoters, isNewSet, heldMs: recreateWaitMs };
      expect(bootstrapVerdict(facts(responses.map(empty), more))).toMatchObject({ type });
    },
  );

  it.each([
    {
      why: 'a leader may still recreate the ConfigMap',
      more: { heldMs: recreateWaitMs - 1, volumesReturn: false },
      type: 'wait',
    },
    {
      why: 'the state of the silent replicas is gone',
      more: { heldMs: recreateWaitMs, volumesReturn: false },
      type: 'bootstrap',
    },
    { why: 'the silent replicas may come back with their volumes', more: { heldMs: 1e9 }, type: 'ask' },
    { why: 'the StatefulSet has yet to create them', more: { heldMs: 1e9, createsPods: true }, type: 'wait' },
    { why: 'an administrator confirms that they do not', more: { agreed: true }, type: 'bootstrap' },
  ])('with a silent majority: $type, because $why', ({ more, type }) => {
    expect(bootstrapVerdict(facts([empty(1)], more))).toMatchObject({
      type,
      why: expect.stringContaining('silent: 1, 2'),
    });
  });
});
