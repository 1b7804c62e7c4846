/** `testOperator` for the repository's own tests. Their waits only end a hang, and most of their operators declare no RBAC permissions. */
import * as testing from '@k8sop/operator-tools/testing';

export const testOperator: typeof testing.testOperator = (operator, options) =>
  testing.testOperator(operator, { within: '40s', rights: 'all', ...options });
