/** `k8sop/builders`, for the examples in this repository; the build exports every package this way. */
export * from '@k8sop/builders';
