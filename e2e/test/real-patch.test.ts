/** `ctx.patch` and `ctx.removeCondition` rely on the API server's preconditions and field ownership. */
import { Condition, Conditions, customResource, type HandlerContext, Operator } from '@k8sop/operator';
import { Type } from 'typebox';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';
import { RunningOperator } from '../../packages/internal/operator-core/test/running-operator.ts';
import { sharedControlPlane } from '../harness/shared-control-plane.ts';

const Note = customResource({
  group: 'patch.example.com',
  version: 'v1',
  kind: 'Note',
  spec: Type.Object({ tags: Type.Array(Type.String()) }),
  status: Type.Object({ seen: Type.Optional(Type.Integer()), conditions: Type.Optional(Conditions()) }),
});
const notes = '/apis/patch.example.com/v1/namespaces/default/notes';
const note = (name: string) => Note.manifest(name, { spec: { tags: [] } });

describe('on a real control plane', { timeout: 120_000 }, () => {
  const resources = new AsyncDisposableStack();
  let api: ApiClient;
  let kubeconfig: string;

  beforeAll(async () => {
    const plane = resources.use(await sharedControlPlane());
    kubeconfig = plane.kubeconfig;
    api = resources.use(new ApiClient(plane.access));
    await api.create('/apis/apiextensions.k8s.io/v1/customresourcedefinitions', Note.crd().toJSON());
    await vi.waitFor(() => api.create(notes, note('first')), { timeout: 60_000 });
  }, 180_000);
  afterAll(() => resources.disposeAsync(), 60_000);

  /** Runs `steps` as the first reconcile of a new Note. */
  async function inReconcile(name: string, steps: (ctx: HandlerContext<typeof Note>) => Promise<void>): Promise<void> {
    await api.create(notes, note(name));
    const ended = Promise.withResolvers<void>();
    let first: Promise<void> | undefined;
    const operator = Operator.for(Note).reconcile((ctx) => (first ??= steps(ctx).then(ended.resolve, ended.reject)));
    await using _running = RunningOperator.launch(
      kubeconfig,
      operator.selector('', `metadata.name=${name}`).probes(false),
    );
    await ended.promise;
  }

  it('ctx.patch replaces a list only while it is as it was read, and never patches a successor', () =>
    inReconcile('lists', async (ctx) => {
      await ctx.setStatus({ seen: 1 });
      expect((await ctx.patch(ctx.resource, { spec: { tags: ['a'] } })).spec.tags).toEqual(['a']);
      await expect(ctx.patch(ctx.resource, { spec: { tags: ['b'] } })).rejects.toThrow('has another spec.tags');

      const old = (await ctx.get(Note, 'first', { from: 'live' })) as typeof ctx.resource;
      const label = { metadata: { labels: { a: '1' } } };
      await api.send('DELETE', `${notes}/first`);
      await expect(ctx.patch(old, label)).rejects.toMatchObject({ name: 'RequeueError' });
      await api.create(notes, note('first'));
      await expect(ctx.patch(old, label)).rejects.toMatchObject({ name: 'RequeueError' });
    }));

  it('ctx.patch throws if the API server ignores a field that went to the wrong subresource', () =>
    inReconcile('ignored', async (ctx) => {
      await expect(ctx.patch(ctx.resource, { status: { seen: 1 } })).rejects.toThrow('ignored status');
      const label = { metadata: { labels: { a: '1' } } };
      await expect(ctx.patch(ctx.resource, label, { subresource: 'status' })).rejects.toThrow(
        'ignored metadata.labels',
      );
    }));

  it('ctx.removeCondition removes the last field of a status, and a condition of another field manager', () =>
    inReconcile('conditions', async (ctx) => {
      const conditions = async () => (await ctx.get(Note, ctx.name, { from: 'live' }))?.status?.conditions;
      await ctx.setCondition(Condition.ready(true, 'A'));
      await ctx.removeCondition('Ready');
      expect(await conditions()).toEqual([]);

      const old = { type: 'Old', status: 'True', reason: 'A', message: '', lastTransitionTime: '2026-01-01T00:00:00Z' };
      await api.patch(`${notes}/conditions/status?fieldManager=other`, { status: { conditions: [old] } });
      await ctx.setCondition(Condition.ready(true, 'A'));
      await ctx.removeCondition('Old');
      expect(await conditions()).toMatchObject([{ type: 'Ready' }]);
    }));
});
