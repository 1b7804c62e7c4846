/** The declarations of an operator with webhooks. */
import { Pod, ServiceAccount } from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Manager, Operator } from '@k8sop/operator-core';
import { kindsIn } from '@k8sop/runtime';
import { Type } from 'typebox';
import { describe, expect, it } from 'vitest';

const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}) });
const admit = () => undefined;
const idle = async () => {};
const pods = (options = {}) =>
  Operator.for(Pod).mutate(Pod, { on: ['CREATE'], failurePolicy: 'Ignore', ...options }, admit);
const sites = (name: string) => Operator.for(Site).named(name).selector(`class=${name}`).reconcile(idle);
const besideValidator = (other: ReturnType<typeof sites>) =>
  new Manager({ name: 'sites' }).add(sites('a').namespaces('a').validate(admit)).add(other);

describe('.selector()', () => {
  const checked = Operator.for(Site).reconcile(idle).validate(admit);
  const shard = (name: string) => checked.named(name).selector(`shard=${name}`);
  const validated = Operator.for(Pod).reconcile(idle).validate(admit);

  it.each([
    ['beside a rule without labels', pods().selector('inject'), 'the option labels'],
    [
      'if two controllers of a kind have different handlers',
      besideValidator(sites('b').validate(() => [])),
      'the option labels',
    ],
    [
      'with fields beside a rule with labels',
      pods({ labels: 'inject' }).selector('inject', 'spec.nodeName=a'),
      'check selected fields',
    ],
    ['with fields beside .validate(fn) of a built-in kind', validated.selector('', 'spec.nodeName=a'), 'by its fields'],
  ])('is rejected %s', async (_, operator, message) => {
    await expect((operator as Manager).manifests()).rejects.toThrow(message);
  });

  it.each([
    ['with labels beside .validate(fn) of a built-in kind', validated.selector('inject')],
    ['beside a rule with labels', pods({ labels: 'inject' }).selector('inject')],
    ['if it limits a controller, whose label a rule may set', pods().selector('injected').reconcile(idle)],
    ['if the two have different namespaces', besideValidator(sites('b').namespaces('b').validate(admit))],
    ['if one controller validates for all', besideValidator(sites('b'))],
    ['if shards share their handlers', new Manager({ name: 'sites' }).add(shard('a')).add(shard('b'))],
  ])('is accepted %s', async (_, operator) => {
    await expect((operator as Manager).manifests()).resolves.toBeDefined();
  });
});

describe('a rule', () => {
  it('of .mutate() has no default failurePolicy', () => {
    // @ts-expect-error: failurePolicy is required
    expect(() => Operator.for(Pod).mutate(Pod, { on: ['CREATE'] }, admit)).toThrow('needs a failurePolicy');
  });

  it('replaces .defaults() for a kind whose CRD the operator does not install', () => {
    expect(() => Operator.for(Pod).defaults(() => ({}))).toThrow('use .mutate(Pod');
  });

  it.each([
    [{ on: ['UPDATE'] }, ['pods/ephemeralcontainers', 'pods/resize']],
    [{ on: ['UPDATE'], subresources: ['ephemeralcontainers'] }, ['pods/ephemeralcontainers']],
    [{ on: ['UPDATE'], subresources: [] }, []],
    [{ on: ['CREATE'] }, []],
  ] as const)('that validates Pods with %j also gets %j', async (options, expected) => {
    const bundle = await Operator.for(Pod).validate(Pod, options, admit).manifests();
    const selected = bundle.toYAML().matchAll(/pods\/(ephemeralcontainers|resize)/g);
    expect([...selected].map(([resource]) => resource)).toEqual(expected);
  });
});

describe('.uses()', () => {
  const verbs = ['use', 'approve', 'sign', 'impersonate'] as const;

  it('grants its verbs without .reconcile()', async () => {
    const { objects } = await pods().uses(ServiceAccount, verbs).uses(kindsIn('example.org'), ['get']).manifests();
    expect(objects.find(({ kind }) => kind === 'ClusterRole')).toHaveProperty('rules', [
      { apiGroups: ['example.org'], resources: ['*'], verbs: ['get'] },
      { apiGroups: [''], resources: ['serviceaccounts'], verbs },
    ]);
  });

  it('grants a verb that its type lacks', async () => {
    const { objects } = await pods()
      .uses(ServiceAccount, ['impersonate:serviceaccount', 'attest', 'sign'] as never)
      .manifests();
    expect(objects.find(({ kind }) => kind === 'ClusterRole')).toHaveProperty('rules.0.verbs', [
      'sign',
      'impersonate:serviceaccount',
      'attest',
    ]);
  });

  it.each([...verbs, 'attest'])('rejects %s for whole API groups', (verb) => {
    expect(() => pods().uses(kindsIn('example.org'), [verb as never])).toThrow(`never grants '${verb}'`);
  });
});
