import { expect, it } from 'vitest';
import { readRule } from './policy-rule.ts';
import { describeRules, uncovered } from './rule-coverage.ts';
import { allow } from './rule-text.ts';

const held = [readRule(allow('get list', 'apps', 'deployments'))];

it('lists missing permissions per resource, with all verbs', () => {
  const asked = [
    readRule(allow('get update patch', 'apps', 'deployments')),
    readRule(allow('get', 'apps', 'deployments')),
  ];
  expect(describeRules(uncovered(held, asked))).toBe(
    '{APIGroups:["apps"], Resources:["deployments"], Verbs:["patch" "update"]}',
  );
});

it('the product of long lists stays bounded', () => {
  const words = Array.from({ length: 2_000 }, (_, index) => `w${index}`).join(' ');
  expect(uncovered(held, [readRule(allow(words, words, words, words))])).toHaveLength(10_000);
});
