/** Entry `@k8sop/discovery-dns/internal`: names for k8sop's own packages. They can change in any version. */
export { assertHeadlessService, podDnsName, podName } from './pod-identity.ts';
