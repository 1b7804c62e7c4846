/** What follows from an operator's calls: whether a controller runs, what is cached, and whether it needs a Lease. */
import { informerOfWatch, type InformerSpec, type KubeObject } from '@k8sop/runtime';
import { informerOfPrimaries, isDefinedKind } from '@k8sop/runtime/internal';
import type { DeployedSpec, ProcessSettings } from './operator-settings.ts';
import { hasWebhooks } from './webhooks/webhook-needs.ts';

/** Whether a controller runs for `spec`. */
export function reconciles(spec: DeployedSpec): boolean {
  return spec.webhooksOnly !== true;
}

/** What an operator caches for its handlers. Without a reconcile function, its own kind is cached only if it installs the CRD. */
export function declaredInformers(spec: DeployedSpec): readonly InformerSpec<KubeObject>[] {
  const { kind, owns, watches } = spec;
  const others = [...owns, ...watches].map((declared) => informerOfWatch(spec, declared));
  if (reconciles(spec)) return [informerOfPrimaries(spec), ...others];
  return isDefinedKind(kind) ? [informerOfWatch(spec, { kind }), ...others] : others;
}

/** Webhooks need two replicas, and replicas that reconcile need an election. Without one, they get a Lease with the workload's name. */
export function impliesLease(specs: readonly DeployedSpec[], { election }: ProcessSettings): boolean {
  return election === undefined && hasWebhooks(specs) && specs.some(reconciles);
}
