/** `checkSpecs` on an operator that passes a `Duration()` field to `Action.requeue`. */
import { cel, customResource, Duration, withRules } from '@k8sop/builders/crd';
import { Operator } from '@k8sop/operator-core';
import { checkSpecs } from '@k8sop/operator-tools/testing';
import { Action } from '@k8sop/runtime';
import { Type } from 'typebox';
import { expect, it } from 'vitest';

const rule = "duration(self) >= duration('1s')";

function check(every: ReturnType<typeof Duration>): Promise<unknown> {
  const Poll = customResource({ group: 'example.com', version: 'v1', kind: 'Poll', spec: Type.Object({ every }) });
  const operator = Operator.for(Poll).reconcile(async (ctx) => Action.requeue(ctx.resource.spec.every));
  return checkSpecs(operator, Poll.manifest('a', { spec: { every: '5m' } }));
}

it('names the rule that excludes a duration of 0, and passes with it', async () => {
  const every = Duration({ example: '0' });
  await expect(check(every)).rejects.toThrow(`withRules(Duration(), cel("${rule}"))`);
  await expect(check(withRules(every, cel(rule)))).resolves.toBeDefined();
}, 60_000);
