/** A mutator that filters a list which Kubernetes reads as "all" once it is empty. */
import { NetworkPolicy, PolicyRule, Role } from '@k8sop/builders';
import { Operator } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const options = { on: ['CREATE'], failurePolicy: 'Ignore' } as const;

const withoutRoot = Operator.for(Role).mutate(Role, options, ({ object }) => {
  for (const rule of object.rules ?? [])
    rule.resourceNames = (rule.resourceNames ?? []).filter((name) => name !== 'root');
});

const withDnsFirst = Operator.for(NetworkPolicy).mutate(NetworkPolicy, options, ({ object }) => {
  if (object.spec?.egress?.length === 1) object.spec.egress.unshift({ ports: [{ port: 53, protocol: 'UDP' }] });
});

it('denies a request whose mutator removes the last of the resourceNames', async () => {
  const reading = (names: string[]) =>
    new Role('reader').rule(new PolicyRule().coreApi().resources(['secrets']).verbs(['get']).resourceNames(names));
  await using t = await testOperator(withoutRoot, { within: '30s' });
  await expect(t.apply(reading(['root']))).rejects.toThrow('.mutate(Role) left rules[0].resourceNames empty');
  expect((await t.apply(reading(['root', 'db']))).rules?.[0]?.resourceNames).toEqual(['db']);
});

it('admits an empty list of the request, also if the mutator moves its rule', async () => {
  const spec = { podSelector: {}, egress: [{ to: [] }] };
  const policy = NetworkPolicy.from({
    apiVersion: 'networking.k8s.io/v1',
    kind: 'NetworkPolicy',
    metadata: { name: 'web' },
    spec,
  });
  await using t = await testOperator(withDnsFirst, { within: '30s' });
  expect((await t.apply(policy)).spec?.egress).toHaveLength(2);
});

it('admits an empty list in place of an absent one, and still denies an emptied one beside it', async () => {
  const all = new PolicyRule().coreApi().resources(['pods']).verbs(['get']);
  await using t = await testOperator(withoutRoot, { within: '30s' });
  expect((await t.apply(new Role('all').rule(all))).rules).toHaveLength(1);
  await expect(t.apply(new Role('both').rule(all).rule(all.resourceNames(['root'])))).rejects.toThrow('empty');
});
