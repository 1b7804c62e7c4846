/** Entry `@k8sop/leader-election/test-support`: groups of nodes, and private names, for the tests of the packages above. */
export { MembershipConfigMap } from '../src/raft/bootstrap/membership-config-map.ts';
export { raftReadiness, startHoldMs } from '../src/raft/operator/raft-readiness.ts';
export type { StatefulSetState } from '../src/raft/membership/wanted-replicas.ts';
export type { NodeReport } from '../src/raft/protocol/node-report.ts';
export { listedIds } from '../src/raft/settings/raft-settings.ts';
export type { NodeView } from '../src/raft/thread/raft-thread-protocol.ts';
export { staticDiscovery } from '../src/raft/settings/static-discovery.ts';
export { corruptLog } from './raft/corrupt-log.ts';
export { NodeGroup } from './raft/node-group.ts';
export { readStatefulSet, type StatefulSetObject } from './raft/read-stateful-set.ts';
export { nextStep, type PodState, type SetState, type Step } from './raft/stateful-set-rules.ts';
