/** `t.restart()`: a crash of the operator in an ordinary test. */
import { customResource } from '@k8sop/builders/crd';
import { ConfigMap } from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator-core';
import { PrometheusMetrics } from '@k8sop/runtime/internal';
import { Type } from 'typebox';
import { describe, expect, it } from 'vitest';
import { testOperator } from '../test-operator.ts';

const Note = customResource({ group: 'example.com', version: 'v1', kind: 'Note', spec: Type.Object({}) });
const note = (name: string) => Note.manifest(name, { spec: {} });
const within = '30s';

describe('t.restart()', () => {
  it('aborts ctx.signal, blocks the writes of the crashed operator, and calls the function again', async () => {
    const began = Promise.withResolvers<AbortSignal>();
    const resume = Promise.withResolvers<void>();
    let starts = 0;
    const makeOperator = () => {
      const name = `start-${++starts}`;
      return Operator.for(Note)
        .owns(ConfigMap)
        .reconcile(async (ctx) => {
          began.resolve(ctx.signal);
          await resume.promise;
          const raw = ConfigMap.manifest(`${name}-raw`, { metadata: { namespace: 'default' } });
          await ctx.client.create(ConfigMap, raw, { signal: new AbortController().signal });
          await ctx.apply(ConfigMap.manifest(name));
        });
    };
    await using t = await testOperator(makeOperator, { within });
    await t.apply(note('a'));
    const signal = await began.promise;
    await t.restart();
    expect(signal.aborted).toBe(true);
    resume.resolve();
    await t.idle();
    expect((await t.list(ConfigMap)).map(({ metadata }) => metadata.name)).toEqual(['start-2', 'start-2-raw']);
  });

  it("gives webhooks the new caches, and keeps using the operator's metrics registry", async () => {
    const { registry } = new PrometheusMetrics();
    const operator = Operator.for(Note)
      .reconcile(async () => {})
      .metrics(registry)
      .validate(async ({ cache }) =>
        (await cache.list(Note)).map(({ metadata }) => ({ field: 'spec', message: `${metadata.name} exists` })),
      );
    await using t = await testOperator(operator, { within });
    await t.idle();
    await t.restart();
    await t.apply(note('a'));
    await t.idle();
    await expect(t.apply(note('b'))).rejects.toThrow('a exists');
    expect(await registry.metrics()).toMatch(/controller_runtime_reconcile_total\{.*"success"\} 1/);
  });
});
