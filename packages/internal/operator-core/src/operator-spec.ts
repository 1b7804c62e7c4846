/** What follows from an operator's calls: whether a controller runs, what is cached, and whether it needs a Lease. */
import type { Election } from '@k8sop/leader-election';
import { type ControllerSpec, informerOfPrimaries, informerOfWatch, isDefinedKind } from '@k8sop/runtime/internal';
import type { InformerSpec, KubeObject, LeadershipGate } from '@k8sop/runtime';
import type { AdmissionHandlers } from '@k8sop/webhooks';

/** The controller and the admission handlers of one operator. */
export interface OperatorSpec extends ControllerSpec, AdmissionHandlers {
  /** The operator has no reconcile function, so no controller runs for it. */
  readonly webhooksOnly?: boolean;
}

/** Whether a controller runs for `spec`. */
export function reconciles(spec: OperatorSpec): boolean {
  return spec.webhooksOnly !== true;
}

/** Whether `spec` reconciles each object of its kind, and so each one that another installation of it does. */
export function reconcilesAll(spec: OperatorSpec): boolean {
  const { namespaces, namespaceSelector, labelSelector, fieldSelector } = spec;
  return reconciles(spec) && namespaces.length === 0 && !namespaceSelector && !labelSelector && !fieldSelector;
}

/** What an operator caches for its handlers. Without a reconcile function, its own kind is cached only if it installs the CRD. */
export function declaredInformers(spec: OperatorSpec): readonly InformerSpec<KubeObject>[] {
  const { kind, owns, watches } = spec;
  const others = [...owns, ...watches].map((declared) => informerOfWatch(spec, declared));
  if (reconciles(spec)) return [informerOfPrimaries(spec), ...others];
  return isDefinedKind(kind) ? [informerOfWatch(spec, { kind }), ...others] : others;
}

/** Even one replica overlaps with its replacement, so pods that reconcile need an election. The default is a Lease with the workload's name. */
export function impliesLease(specs: readonly OperatorSpec[], election: Election | LeadershipGate | undefined): boolean {
  return election === undefined && specs.some(reconciles);
}
