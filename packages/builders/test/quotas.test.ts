import { type Static, Type } from 'typebox';
import { describe, expect, it } from 'vitest';
import { Quantity } from '../src/crd/index.ts';
import { LimitRange, ResourceQuota } from '../src/index.ts';

const Spec = Type.Object({ cpu: Quantity(), memory: Quantity(), storage: Type.Optional(Quantity()) });
const spec: Static<typeof Spec> = { cpu: 4, memory: '8Gi' };

describe('ResourceQuota', () => {
  it('accepts Quantity() fields, and leaves out one that is not set', () => {
    const quota = new ResourceQuota('team').hard({
      cpu: spec.cpu,
      memory: spec.memory,
      'requests.storage': spec.storage,
    });
    expect(quota.hard({ memory: '1Gi' }).toJSON().spec).toEqual({ hard: { cpu: '4', memory: '1Gi' } });
  });

  it.each([
    [{ memory: '8GB' }, '"8GB" is not a quantity'],
    [{ pods: -1 }, '-1 is negative'],
    [{ deployments: 3 }, 'count/deployments.apps'],
  ])('rejects %j', (amounts, message) => {
    expect(() => new ResourceQuota('team').hard(amounts).toJSON()).toThrow(message);
  });
});

describe('LimitRange', () => {
  it('merges the calls for one type into one item', () => {
    const range = new LimitRange('team').container({ max: { cpu: spec.cpu } }).pod({ min: { cpu: '10m' } });
    expect(range.container({ max: { memory: spec.memory }, default: { cpu: 1 } }).toJSON().spec?.limits).toEqual([
      { type: 'Container', max: { cpu: '4', memory: '8Gi' }, default: { cpu: '1' } },
      { type: 'Pod', min: { cpu: '10m' } },
    ]);
  });

  it('adds no item whose amounts are all unset', () => {
    const range = new LimitRange('team').pod({ max: { cpu: 1 } });
    expect(range.claim({ max: { storage: spec.storage } }).toJSON()).toEqual(range.toJSON());
  });

  it.each([
    [{ min: { cpu: 2 }, max: { cpu: '500m' } }, 'min 2 is above max 500m'],
    [{ defaultRequest: { memory: '1Gi' }, default: { memory: '512Mi' } }, 'defaultRequest 1Gi is above default 512Mi'],
    [{ maxLimitRequestRatio: { cpu: 'twice' } }, '"twice" is not a quantity'],
  ])('rejects %j', (limits, message) => {
    expect(() => new LimitRange('team').container(limits).toJSON()).toThrow(message);
  });
});
