import { isRuntimeError } from '@k8sop/operator';
import { operator } from './operator.ts';

try {
  await operator.run();
} catch (error) {
  if (!isRuntimeError(error, 'KUBECONFIG_INVALID')) throw error;
  console.error(`${error.message}; to run without a cluster, use "npm run dev"`);
  process.exitCode = 1;
}
