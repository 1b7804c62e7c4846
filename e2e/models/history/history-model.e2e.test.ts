/** Invariant `last-manifest` on a real control plane, for one pair of each rule. `npm run lab -- sim history --real` runs a long batch. */
import { ApiClient } from '../../../packages/tools/apiserver/test/harness/api-client.ts';
import { sharedControlPlane } from '../../harness/shared-control-plane.ts';
import { testRulePairs } from './rule-tests.ts';

testRulePairs(async (resources) => {
  const { access, kubeconfig } = resources.use(await sharedControlPlane());
  return { api: resources.use(new ApiClient(access)), kubeconfig };
});
