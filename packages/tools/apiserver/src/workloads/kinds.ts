/** The kinds that workload controllers use, by the name of their collection. */
import type {
  V1ControllerRevision,
  V1DaemonSet,
  V1Deployment,
  V1ReplicaSet,
  V1StatefulSet,
} from '@k8sop/builders/k8s/apps/v1';
import type { V2HorizontalPodAutoscaler } from '@k8sop/builders/k8s/autoscaling/v2';
import type { V1CronJob, V1Job } from '@k8sop/builders/k8s/batch/v1';
import type {
  V1Endpoints,
  V1Node,
  V1PersistentVolume,
  V1PersistentVolumeClaim,
  V1Pod,
  V1ReplicationController,
  V1Service,
} from '@k8sop/builders/k8s/core/v1';
import type { V1EndpointSlice } from '@k8sop/builders/k8s/discovery.k8s.io/v1';
import type { V1PodDisruptionBudget } from '@k8sop/builders/k8s/policy/v1';
import type { V1StorageClass } from '@k8sop/builders/k8s/storage.k8s.io/v1';

export interface Kinds {
  pods: V1Pod;
  nodes: V1Node;
  services: V1Service;
  endpoints: V1Endpoints;
  persistentvolumes: V1PersistentVolume;
  persistentvolumeclaims: V1PersistentVolumeClaim;
  replicationcontrollers: V1ReplicationController;
  'controllerrevisions.apps': V1ControllerRevision;
  'daemonsets.apps': V1DaemonSet;
  'deployments.apps': V1Deployment;
  'replicasets.apps': V1ReplicaSet;
  'statefulsets.apps': V1StatefulSet;
  'horizontalpodautoscalers.autoscaling': V2HorizontalPodAutoscaler;
  'jobs.batch': V1Job;
  'cronjobs.batch': V1CronJob;
  'endpointslices.discovery.k8s.io': V1EndpointSlice;
  'poddisruptionbudgets.policy': V1PodDisruptionBudget;
  'storageclasses.storage.k8s.io': V1StorageClass;
}

export type KindName = keyof Kinds;
