/** Invariant `last-manifest`: a short batch of `npm run lab -- sim history`, on the embedded API server. */
import * as builders from '@k8sop/builders';
import { expect, it } from 'vitest';
import { TestCluster } from '../../../packages/tools/apiserver/test/harness/test-cluster.ts';
import { openHistoryModel } from './history-model.ts';
import { drawPair } from './pairs.ts';
import { testRulePairs } from './rule-tests.ts';
import { subjects } from './subjects.ts';

const kinds = Object.values(builders).flatMap((value) =>
  typeof value === 'function' && 'plural' in value ? [value.kind] : [],
);

testRulePairs(async (resources) => {
  const api = resources.use(await TestCluster.start({ controllers: 'none' }));
  return { api, kubeconfig: api.kubeconfig };
});

it('has manifests of each kind that has a builder', () => {
  expect(Object.keys(subjects).toSorted()).toEqual(kinds.toSorted());
});

it('a child depends only on its last manifest, for the pairs of the first 200 seeds', {
  timeout: 120_000,
}, async () => {
  await using model = await openHistoryModel();
  const violations = await model.runCohort(Array.from({ length: 200 }, (_, index) => drawPair(index + 1)));
  expect(
    violations.map((violation, index) => ({ seed: index + 1, violation })).filter(({ violation }) => violation),
  ).toEqual([]);
  expect(model.summary().outcomes['no finding']).toBeGreaterThan(100);
});
