// What `kubeconfig-files.ts` needs of yaml. The package is CommonJS and calls `require`, which a user's ESM bundle lacks.
export { parseAllDocuments } from 'yaml';
