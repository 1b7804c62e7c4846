import { ConfigMap, Secret } from '@k8sop/builders';
import { kindsIn } from '@k8sop/runtime';
import { expect, it, vi } from 'vitest';
import { Manager } from '../manager.ts';
import { Operator } from '../operator.ts';
import { missingChildrenWarnings } from './missing-children.ts';

const plain = Operator.for(ConfigMap).reconcile(async () => {});
const other = Operator.for(Secret).reconcile(async () => {});
const manager = new Manager({ name: 'shop' });

it.each([
  ['an operator without declarations', plain],
  [
    'an operator that uses and watches only its own kind',
    plain.uses(ConfigMap, ['patch']).watches(ConfigMap, () => []),
  ],
  ['a manager of such operators', manager.add(plain).add(other)],
])('warns once that the role allows no children for %s', (_, operator) => {
  expect(missingChildrenWarnings(operator)).toEqual([
    expect.stringMatching(/^the role allows no children.*\.owns\(.*$/),
  ]);
});

it.each([
  ['.owns()', plain.owns(Secret)],
  ['.owns() of the reconciled kind', plain.owns(ConfigMap)],
  ['.owns(kindsIn())', plain.owns(kindsIn('apps')).adoptExisting(false)],
  ['.uses()', plain.uses(Secret, ['get'])],
  ['.uses(kindsIn())', plain.uses(kindsIn('apps'), ['get'])],
  ['.watches()', plain.watches(Secret, () => [])],
  ['.owns() in one operator of a manager', manager.add(plain).add(other.owns(ConfigMap))],
  ['webhooks without a reconcile function', Operator.for(ConfigMap).validate(Secret, { on: ['CREATE'] }, () => {})],
])('does not warn after %s', (_, operator) => {
  expect(missingChildrenWarnings(operator)).toEqual([]);
});

it('does not warn with --disable-warning=K8SOP_NO_CHILDREN', () => {
  vi.stubEnv('NODE_OPTIONS', '--disable-warning=K8SOP_NO_CHILDREN');
  expect(missingChildrenWarnings(plain)).toEqual([]);
});
