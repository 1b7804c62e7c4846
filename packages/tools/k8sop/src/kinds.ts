/** `k8sop/builders/kinds`, for programs that run on the sources; the build takes it from its package. */
export * from '@k8sop/builders/kinds';
