/** Entry `@k8sop/operator-core/test-support`: a cluster and a running operator, for the tests of the packages above. */
export { ApiClient } from '../../../tools/apiserver/test/harness/api-client.ts';
export { paths, TestCluster, type Thing } from '../../../tools/apiserver/test/harness/test-cluster.ts';
export { webApp, WebApp, type WebAppObject } from './fixtures/web-app.ts';
export { captureWarnings } from './process-warnings.ts';
export { CapturedLog, type Line, RunningOperator } from './running-operator.ts';
export { Tally } from './tally.ts';
export { startWithWebApps, webApps } from './web-apps.ts';
