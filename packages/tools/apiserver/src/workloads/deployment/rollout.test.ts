import type { V1Deployment, V1ReplicaSet } from '@k8sop/builders/k8s/apps/v1';
import { describe, expect, it } from 'vitest';
import { scaleUpTarget, rescaled, scaleDownOldSets } from './rollout.ts';

const selector = {};

function deployment(replicas: number, maxSurge: number | string, maxUnavailable: number | string): V1Deployment {
  const spec = { replicas, selector, template: {}, strategy: { rollingUpdate: { maxSurge, maxUnavailable } } };
  return { apiVersion: 'apps/v1', kind: 'Deployment', metadata: { name: 'web' }, spec };
}

/** `max`: the maximum total of pods when it was last scaled. */
function set(name: string, replicas: number, availableReplicas: number = replicas, max = 0): V1ReplicaSet {
  const annotations = { 'deployment.kubernetes.io/max-replicas': String(max) };
  const metadata = { name, creationTimestamp: '2024-01-01T00:00:00Z', annotations };
  const status = { replicas, availableReplicas };
  return { apiVersion: 'apps/v1', kind: 'ReplicaSet', metadata, spec: { replicas, selector }, status };
}

const counts = (scalings: readonly { set: V1ReplicaSet; replicas: number }[]): Record<string, number> =>
  Object.fromEntries(scalings.map(({ set: { metadata }, replicas }) => [metadata.name, replicas]));

describe('a rolling update', () => {
  it.each([
    { surge: 1, unavailable: 0, old: 3, now: 0, grows: 1, why: 'one more than wanted' },
    { surge: '25%', unavailable: '25%', old: 10, now: 0, grows: 3, why: 'shares of the surge are rounded up' },
    { surge: 0, unavailable: 1, old: 3, now: 0, grows: 0, why: 'an old pod has to go first' },
    { surge: '100%', unavailable: 0, old: 4, now: 2, grows: 4, why: 'never more new pods than wanted' },
  ])('scales from $now to $grows next to $old old pods: $why', ({ surge, unavailable, old, now, grows }) => {
    const wanted = Math.max(old, 3);
    expect(scaleUpTarget(deployment(wanted, surge, unavailable), now, [set('a', old)])).toBe(grows);
  });

  it.each([
    { current: set('b', 1, 0), old: set('a', 3), left: {}, why: 'the new pod is not available yet' },
    { current: set('b', 1), old: set('a', 3), left: { a: 2 }, why: 'a new pod is there for an old one' },
    { current: set('b', 1, 0), old: set('a', 3, 1), left: {}, why: 'too few are available' },
    { current: set('b', 1), old: set('a', 3, 2), left: { a: 2 }, why: 'one that is broken anyway' },
  ])('leaves $left of the old pods: $why', ({ current, old, left }) => {
    expect(counts(scaleDownOldSets(deployment(3, 1, 0), current, [old]))).toEqual(left);
  });
});

describe('a scaling event', () => {
  it('applies to the only set that has pods', () => {
    expect(counts(rescaled(deployment(5, 1, 0), set('b', 0), [set('a', 3)]))).toEqual({ a: 5 });
  });

  it('is distributed proportionally during a rollout', () => {
    const sets = [set('a', 8, 8, 13)];
    expect(counts(rescaled(deployment(15, 3, 2), set('b', 5, 0, 13), sets))).toEqual({ a: 11, b: 7 });
  });
});
