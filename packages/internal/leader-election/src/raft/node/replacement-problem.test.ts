import { expect, it } from 'vitest';
import { replacementProblem } from './replacement-problem.ts';

const responseOf = (uuid: string, empty: boolean) => ({ hello: { uuid }, empty });

it.each([
  { who: 'an empty storage at the listed address', response: responseOf('asks', true), hasListedPeers: true },
  { who: 'a used storage at the listed address', response: responseOf('asks', false), hasListedPeers: true },
  { who: 'an empty pod', response: responseOf('asks', true), hasListedPeers: false },
])('$who replaces a silent member', (facts) => {
  expect(replacementProblem({ ...facts, uuid: 'asks' })).toBeUndefined();
});

it.each([
  { who: 'a node that the leader cannot reach', response: undefined, hasListedPeers: true },
  {
    who: 'a node whose ordinal responds with another storage',
    response: responseOf('other', true),
    hasListedPeers: true,
  },
  { who: 'a pod with a used storage', response: responseOf('asks', false), hasListedPeers: false },
])('$who replaces no member', (facts) => {
  expect(replacementProblem({ ...facts, uuid: 'asks' })).toContain('If this machine was replaced, stop it');
});
