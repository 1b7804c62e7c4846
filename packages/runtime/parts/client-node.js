// What `auth-provider.ts` needs of @kubernetes/client-node.
export { KubeConfig } from '@kubernetes/client-node/dist/config.js';
