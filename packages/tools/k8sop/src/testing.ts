/** The exports of `k8sop/testing`. */
export * from '@k8sop/operator/testing';
