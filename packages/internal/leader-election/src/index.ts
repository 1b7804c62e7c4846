/** Entry `@k8sop/leader-election`: the port `Election`, and the elections. */
export {
  asElection,
  type CertificateSource,
  type Election,
  type ElectionNeeds,
  type ElectionPorts,
  needsOf,
  type OpenElection,
} from './election.ts';
export { LeaderElection } from './leader-election.ts';
export { LeaseElection } from './lease/lease-election.ts';
export { ClusterManager, type ClusterMember } from './raft/cluster-manager.ts';
export { RaftConfig } from './raft/raft-config.ts';
export {
  type BeginNodeOptions,
  type NodeStatus,
  RaftNodeManager,
  type RaftNodeOptions,
} from './raft/raft-node-manager.ts';
