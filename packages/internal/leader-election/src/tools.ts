/** Entry `@k8sop/leader-election/tools`: what manifests, plans and tests need, and a running operator does not load. */
export { contributorOf } from './election-contributor.ts';
export { electionRoles, keepsElection, lockOf } from './election-role.ts';
export { LocalRaft } from './raft/local-raft.ts';
