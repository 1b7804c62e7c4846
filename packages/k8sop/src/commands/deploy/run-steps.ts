/** Executes the steps of a rollout. */
import type { KubeObject } from '@k8sop/builders';
import type { V1ValidatingWebhookConfiguration as Configuration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import { type Clock, sleep } from '@k8sop/runtime';
import { type Cluster, keyOf, resourceOf, titleOf } from './cluster.ts';
import { cluesOf, pendingRollout, podsOf } from './pods.ts';
import { ownsCaBundle, type Step } from './rollout-steps.ts';

export interface StepOptions {
  readonly force: boolean;
  readonly clock: Clock;
  /** For each wait. */
  readonly timeoutMs: number;
  /** Receives what a step waits for. */
  readonly onProgress: (pending: string) => void;
}

const pollMs = 500;

/** @throws Error for the user; `signal.reason` */
export async function runSteps(steps: readonly Step[], cluster: Cluster, options: StepOptions): Promise<void> {
  const { force, clock, timeoutMs, onProgress } = options;
  for (const { action, object } of steps) {
    if (action === 'apply') await cluster.apply(object, { force });
    else if (action === 'disown-ca-bundle') await disownCaBundle(object, cluster);
    else if (action === 'delete') await cluster.delete(object);
    else {
      const endMs = clock.nowMs() + timeoutMs;
      for (let pending; (pending = await waits[action](object, cluster)) !== undefined; ) {
        if (clock.nowMs() >= endMs)
          throw new Error(`after ${timeoutMs / 1000} s (--timeout), ${pending}${await cluesOf(object, cluster)}`);
        onProgress(pending);
        await sleep(clock, pollMs, { signal: cluster.signal });
      }
    }
  }
}

async function disownCaBundle(crd: KubeObject, cluster: Cluster): Promise<void> {
  const { resourceVersion, managedFields = [] } = (await cluster.get(crd))?.metadata ?? {};
  const metadata = { resourceVersion, managedFields: managedFields.filter((entry) => !ownsCaBundle(entry)) };
  await cluster.client.mergePatch(resourceOf(crd), keyOf(crd), { metadata }, { signal: cluster.signal });
}

/** Each returns what it still waits for. */
const waits = {
  'await-ready': pendingRollout,
  async 'await-no-pods'(workload: KubeObject, cluster: Cluster): Promise<string | undefined> {
    const [left] = [await cluster.get(workload), ...(await podsOf(workload, cluster))].filter(Boolean);
    return left && `${titleOf(left)} of the previous release still exists`;
  },
  async 'await-ca-bundle'(configuration: KubeObject, cluster: Cluster): Promise<string | undefined> {
    const found = await cluster.get(configuration as Configuration & KubeObject);
    return found?.webhooks?.every(({ clientConfig }) => clientConfig.caBundle)
      ? undefined
      : `${titleOf(configuration)} has no caBundle`;
  },
};
