/** Invariant `authors-consent`: what the editor of an owner writes on it, or passes on to its children. */
import { ConfigMap, RoleBinding } from '@k8sop/builders';
import { ClusterRole, ClusterRoleBinding, Role } from '@k8sop/builders/kinds';
import {
  type AnyKind,
  customResource,
  type HandlerContext,
  kindsIn,
  type KubeObject,
  Operator,
  Type,
} from '@k8sop/operator';
import * as fc from 'fast-check';
import { describe, expect, it } from 'vitest';
import { documentedMarks } from '../../../../scripts/docs/documented-marks.ts';
import { testOperator } from '../test-operator.ts';

const Team = customResource({ group: 'example.com', version: 'v1', kind: 'Team', spec: Type.Object({}) });
type Ctx = HandlerContext<typeof Team>;

const keep = { 'k8sop.dev/keep': 'true' };
const team = (name: string, metadata: object = {}) => Team.manifest(name, { metadata, spec: {} });
const ownedBy = ({ apiVersion, kind, metadata: { name, uid } }: KubeObject) => ({
  labels: { edited: 'yes' },
  ownerReferences: [{ apiVersion, kind, name, uid }],
});
const binding = (name = 'ci') => new RoleBinding(name).clusterRole('view').user('ada');

/** `outcomes` has how the last reconcile of each Team ended. */
async function start(reconcile: (ctx: Ctx) => Promise<unknown>, kind: AnyKind | ReturnType<typeof kindsIn>) {
  const outcomes: Record<string, string> = {};
  const operator = Operator.for(Team)
    .withFinalizer()
    .owns({ kind: kind as AnyKind, deletable: true })
    .reconcile(async (ctx) => {
      outcomes[ctx.name] = await reconcile(ctx).then(
        () => 'passed',
        ({ code, message }) => `${code}: ${message}`,
      );
    });
  return { ...(await testOperator(operator)), outcomes };
}

describe('an owner reference of the reconciled object', () => {
  it('does not keep a child from its prune', async () => {
    let step = (ctx: Ctx): Promise<unknown> => ctx.apply(binding());
    await using t = await start((ctx) => step(ctx), RoleBinding);
    await t.apply(team('blue'));
    await t.apply(team('blue', ownedBy(await t.until(RoleBinding, 'ci'))));
    await t.idle();
    expect(t.outcomes).toEqual({ blue: 'passed' });
    step = (ctx) => ctx.prune(RoleBinding);
    await t.restart();
    await t.untilGone(RoleBinding, 'ci');
  });

  it.each([
    { owner: 'has no owner', adoptExisting: false, manifest: new ConfigMap('pool').toJSON(), kind: ConfigMap },
    { owner: 'may be adopted', adoptExisting: true, manifest: new ConfigMap('pool').toJSON(), kind: ConfigMap },
    { owner: 'is of the same kind', adoptExisting: true, manifest: team('pool'), kind: Team },
  ])('makes the apply of that owner throw if it $owner', async ({ adoptExisting, manifest, kind }) => {
    await using t = await start((ctx) => ctx.apply(manifest as KubeObject, { adoptExisting }), kind);
    await t.apply(team('blue', ownedBy(await t.apply(manifest as KubeObject))));
    await t.idle();
    expect(t.outcomes['blue']).toMatch(/^ADOPTION_REJECTED: .* cannot also be its child; .*\{ owned: false \}$/);
    expect((await t.until(kind as AnyKind, 'pool')).metadata.ownerReferences).toBeUndefined();
  });

  it('does not make the operator reclaim an owner that it has created', async () => {
    await using t = await start(
      (ctx) => ctx.apply(new ConfigMap('pool'), { owned: ctx.labels['edited'] === 'yes' }),
      ConfigMap,
    );
    await t.apply(team('blue'));
    await t.apply(team('blue', ownedBy(await t.until(ConfigMap, 'pool'))));
    await t.idle();
    expect(t.outcomes['blue']).toContain('cannot also be its child');
  });
});

describe('k8sop.dev/keep in the manifest of an RBAC object', () => {
  const metadata = { annotations: keep };
  const roleRef = { apiGroup: 'rbac.authorization.k8s.io', kind: 'ClusterRole', name: 'view' };
  const kept = binding().annotations(keep).toJSON();

  it.each<readonly [string, AnyKind, KubeObject]>([
    ['Role', Role, Role.manifest('ci', { metadata })],
    ['RoleBinding', RoleBinding, kept],
    ['ClusterRole', ClusterRole, ClusterRole.manifest('ci', { metadata })],
    ['ClusterRoleBinding', ClusterRoleBinding, ClusterRoleBinding.manifest('ci', { metadata, roleRef })],
  ])('makes the apply of a %s throw, unless it has { owned: false }', async (_, kind, manifest) => {
    await using t = await start((ctx) => ctx.apply(manifest, { owned: ctx.name === 'blue' }), kind);
    await t.apply(team('blue'));
    await t.idle();
    expect(await t.get(kind, 'ci')).toBeUndefined();
    await t.apply(team('green'));
    await t.idle();
    expect(t.outcomes).toEqual({ blue: expect.stringMatching(/k8sop.dev\/keep.*owned: false/), green: 'passed' });
  });

  it('keeps a child of kindsIn', async () => {
    await using t = await start((ctx) => ctx.apply(kept), kindsIn('rbac.authorization.k8s.io'));
    await t.apply(team('blue'));
    expect((await t.until(RoleBinding, 'ci')).metadata.ownerReferences).toBeUndefined();
  });

  it('is advised by no error, and still keeps the object if it is set by hand', async () => {
    await using t = await start((ctx) => ctx.apply(binding()), RoleBinding);
    await t.apply(team('blue'));
    await t.until(RoleBinding, 'ci');
    await t.apply(kept);
    await t.apply(team('green'));
    await t.idle();
    expect(t.outcomes['green']).toMatch(/^OWNER_TAKEN: .*and delete it; this owner then creates it again$/);
    await t.delete(Team, 'blue');
    await t.untilGone(Team, 'blue');
    await t.restart();
    await t.idle();
    expect(t.outcomes['green']).toMatch(/^ADOPTION_REJECTED: .*\{ adoptExisting: true \}$/);
  });
});

it.each(['example.com/cleanup', 'example.com/earlier'])(
  'an operator without a selector finalizes an object with the annotation %s',
  async (finalizer) => {
    const deleted: string[] = [];
    const operator = Operator.for(Team)
      .reconcile(async () => {})
      .withFinalizer('example.com/cleanup')
      .adoptFrom({ finalizers: ['example.com/earlier'] })
      .onDelete(async ({ name }) => void deleted.push(name));
    await using t = await testOperator(operator);
    await t.apply(team('blue', { finalizers: [finalizer], annotations: { [finalizer]: 'shard=other' } }));
    await t.idle();
    await t.delete(Team, 'blue');
    await t.untilGone(Team, 'blue');
    expect(deleted).toEqual(['blue']);
  },
);

describe('any marks on the reconciled object', () => {
  const finalizer = 'example.com/cleanup';
  const keys = [...documentedMarks().map((mark) => mark.replace(/[/-]$/, '$&teams.example.com')), finalizer];
  const marks = fc.dictionary(fc.constantFrom(...keys), fc.constantFrom('true', 'false', 'other', ''));
  const edits = fc.record({ labels: marks, annotations: marks, references: fc.constantFrom(0, 1) });

  it('stop neither a prune nor .onDelete()', async () => {
    const deleted = new Set<string>();
    const operator = Operator.for(Team)
      .owns({ kind: RoleBinding, deletable: true })
      .withFinalizer(finalizer)
      .reconcile(async (ctx) => {
        await ctx.apply(binding(`${ctx.name}-${ctx.labels['role']}`));
        await ctx.prune(RoleBinding);
      })
      .onDelete(async ({ name }) => void deleted.add(name));
    await using t = await testOperator(operator);
    let count = 0;
    const property = fc.asyncProperty(edits, async ({ labels, annotations, references }) => {
      const name = `team-${count++}`;
      const { metadata } = await t.apply(team(name, { labels: { role: 'first' } }));
      const child = await t.until(RoleBinding, `${name}-first`);
      const lasting = await t.apply(new ConfigMap(String(metadata.uid))); // keeps the Team from the garbage collector
      const ownerReferences = [lasting, child].slice(0, 1 + references).flatMap((one) => ownedBy(one).ownerReferences);
      for (const role of ['first', 'second']) {
        await t.apply(team(name, { labels: { ...labels, role }, annotations, ownerReferences }));
        await t.idle();
      }
      expect(await t.get(RoleBinding, `${name}-first`)).toBeUndefined();
      await t.delete(Team, name);
      await t.idle();
      expect(deleted).toContain(name);
    });
    await fc.assert(property, { numRuns: 20 });
  });
});
