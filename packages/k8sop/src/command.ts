/** `k8sop/builders/command`, for the manual's examples; the build takes it from its package. */
export * from '@k8sop/builders/command';
