/** A typed call changes only its own field. */
import { describe, expect, it } from 'vitest';
import {
  Container,
  Deployment,
  MutatingAdmissionPolicyBinding,
  StatefulSet,
  ValidatingAdmissionPolicyBinding,
} from '../src/index.ts';

const app = new Container('app', 'app:1');

describe('.rollingUpdate()', () => {
  const web = new Deployment('web').container(app);
  const plain = { type: 'RollingUpdate', rollingUpdate: {} };

  it.each([
    ['undefined keeps Recreate', web.strategy('Recreate').rollingUpdate(undefined), { type: 'Recreate' }],
    [
      'undefined keeps earlier options',
      web.rollingUpdate({ maxSurge: 2 }).rollingUpdate(undefined),
      { type: 'RollingUpdate', rollingUpdate: { maxSurge: 2 } },
    ],
    ['undefined selects a rolling update if no strategy is set', web.rollingUpdate(undefined), plain],
    ['no argument replaces Recreate', web.strategy('Recreate').rollingUpdate(), plain],
    ['{} replaces earlier options', web.rollingUpdate({ maxSurge: 2 }).rollingUpdate({}), plain],
  ])('with %s', (_, builder, strategy) => {
    expect(builder.toJSON().spec?.strategy).toEqual(strategy);
  });
});

it('.updateStrategy() resets the partition, which ends a canary', () => {
  const canary = new StatefulSet('db', 'db').container(app).partition(2);
  expect(canary.updateStrategy('RollingUpdate').toJSON().spec?.updateStrategy).toEqual({ type: 'RollingUpdate' });
});

it.each([
  ['validating', ValidatingAdmissionPolicyBinding],
  ['mutating', MutatingAdmissionPolicyBinding],
] as const)('.namespaceSelector() of a %s binding replaces only the namespace selector', (_, Binding) => {
  const others = { objectSelector: { matchLabels: { a: 'b' } }, excludeResourceRules: [{ resources: ['pods'] }] };
  const matchResources = { ...others, namespaceSelector: { matchLabels: { team: 'a' } } };
  const spec = { policyName: 'a', validationActions: [], matchResources };
  const binding = Binding.from({ metadata: { name: 'a' }, spec });
  expect(binding.namespaceSelector({ env: 'test' }).unchecked().spec?.matchResources).toEqual({
    ...others,
    namespaceSelector: { matchLabels: { env: 'test' } },
  });
});

it('.partition() keeps the maxUnavailable of a wrapped StatefulSet', () => {
  const set = new StatefulSet('db', 'db').container(app).set('spec.updateStrategy.rollingUpdate.maxUnavailable', 2);
  const { updateStrategy } = StatefulSet.from(set.toJSON()).partition(1).toJSON().spec!;
  expect(updateStrategy).toEqual({ type: 'RollingUpdate', rollingUpdate: { maxUnavailable: 2, partition: 1 } });
});
