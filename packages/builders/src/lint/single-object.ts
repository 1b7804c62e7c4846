/** `invalid-object`: what the builder of a kind checks in `toJSON()`, for objects that no builder created. */
import { MutatingAdmissionPolicy } from '../admission/mutating-admission-policy.ts';
import { MutatingAdmissionPolicyBinding } from '../admission/mutating-admission-policy-binding.ts';
import { MutatingWebhookConfiguration } from '../admission/mutating-webhook-configuration.ts';
import { ValidatingAdmissionPolicy } from '../admission/validating-admission-policy.ts';
import { ValidatingAdmissionPolicyBinding } from '../admission/validating-admission-policy-binding.ts';
import { ValidatingWebhookConfiguration } from '../admission/validating-webhook-configuration.ts';
import { isBuilderError, type Problem } from '../builder-error.ts';
import { Namespace } from '../cluster/namespace.ts';
import { PriorityClass } from '../cluster/priority-class.ts';
import { ConfigMap } from '../config/config-map.ts';
import { Secret } from '../config/secret.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { Ingress } from '../network/ingress.ts';
import { IngressClass } from '../network/ingress-class.ts';
import { NetworkPolicy } from '../network/network-policy.ts';
import { Service } from '../network/service.ts';
import { HorizontalPodAutoscaler } from '../policy/horizontal-pod-autoscaler.ts';
import { LimitRange } from '../policy/limit-range.ts';
import { PodDisruptionBudget } from '../policy/pod-disruption-budget.ts';
import { ResourceQuota } from '../policy/resource-quota.ts';
import { ClusterRole } from '../rbac/cluster-role.ts';
import { ClusterRoleBinding } from '../rbac/cluster-role-binding.ts';
import { Role } from '../rbac/role.ts';
import { RoleBinding } from '../rbac/role-binding.ts';
import { ServiceAccount } from '../rbac/service-account.ts';
import { PersistentVolume } from '../storage/persistent-volume.ts';
import { PersistentVolumeClaim } from '../storage/persistent-volume-claim.ts';
import { StorageClass } from '../storage/storage-class.ts';
import { CronJob } from '../workload/cron-job.ts';
import { DaemonSet } from '../workload/daemon-set.ts';
import { Deployment } from '../workload/deployment.ts';
import { Job } from '../workload/job.ts';
import { Pod } from '../workload/pod.ts';
import { StatefulSet } from '../workload/stateful-set.ts';

const builders = [
  ClusterRole,
  ClusterRoleBinding,
  ConfigMap,
  CronJob,
  DaemonSet,
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  IngressClass,
  Job,
  LimitRange,
  MutatingAdmissionPolicy,
  MutatingAdmissionPolicyBinding,
  MutatingWebhookConfiguration,
  Namespace,
  NetworkPolicy,
  PersistentVolume,
  PersistentVolumeClaim,
  Pod,
  PodDisruptionBudget,
  PriorityClass,
  ResourceQuota,
  Role,
  RoleBinding,
  Secret,
  Service,
  ServiceAccount,
  StatefulSet,
  StorageClass,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  ValidatingWebhookConfiguration,
];

/** The problems that the builder of the object's kind finds; none for a kind without a builder. */
export function builderProblems(object: KubeObject): readonly Problem[] {
  const builder = builders.find(({ apiVersion, kind }) => apiVersion === object.apiVersion && kind === object.kind);
  try {
    builder?.from(object as never).toJSON();
    return [];
  } catch (error) {
    if (isBuilderError(error)) return error.problems;
    throw error;
  }
}
