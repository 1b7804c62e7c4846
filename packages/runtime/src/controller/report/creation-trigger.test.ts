import { expect, it } from 'vitest';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import { creationTrigger } from './creation-trigger.ts';

const kind = { apiVersion: 'v1', kind: 'Secret', plural: 'secrets', namespaced: true };
const map = () => [];

it.each([
  { is: 'never', declared: {} },
  { is: 'always', declared: {}, isWatched: true },
  { is: 'ifChild', declared: { owns: [{ kind }] } },
  { is: 'ifMapped', declared: { owns: [{ kind }], watches: [{ kind, map }] } },
  { is: 'never', declared: { watches: [{ kind }] } },
  { is: 'never', declared: { watches: [{ kind, map }], namespaces: ['shop'] } },
  { is: 'ifMapped', declared: { watches: [{ kind, map, namespaces: ['shared'] }], namespaces: ['shop'] } },
])('creating a Secret in the namespace shared triggers $is under $declared', ({ is, declared, isWatched = false }) => {
  const spec = { owns: [], watches: [], namespaces: [], ...declared } as unknown as ControllerSpec;
  expect(creationTrigger({ kind, namespace: 'shared', name: 'license', isWatched }, spec)).toBe(is);
});
