/** Entry `@k8sop/operator-tools/test-support`: the parts of `testOperator`, for the facade's tests. */
export { MovableClock } from '../src/testing/movable-clock.ts';
export { startTestCluster } from '../src/testing/test-cluster.ts';
export { runOperator } from '../src/testing/test-operator.ts';
