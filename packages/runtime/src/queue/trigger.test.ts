import { expect, it } from 'vitest';
import { maxTriggers, mergeTriggers, type Trigger } from './trigger.ts';

const changed: Trigger = { reason: 'owned', kind: 'Job', name: 'a' };
const deleted: Trigger = { ...changed, removal: 'deleted' };

it('the deletion of a child replaces its earlier change, also in a full list', () => {
  const others = Array.from({ length: maxTriggers - 1 }, (_, index) => ({ ...changed, name: `other-${index}` }));
  expect(mergeTriggers([changed, ...others], [deleted])).toEqual([deleted, ...others]);
});

it('a later change does not hide the deletion of a child', () => {
  expect(mergeTriggers([deleted], [changed])).toEqual([deleted]);
});
