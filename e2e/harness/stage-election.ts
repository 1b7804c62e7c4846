/** The election of a program that runs on a stage, also on one with a network. */
import { operatorName, peerServiceName } from '@k8sop/app-ha-webapp-operator/src/names.ts';
import { RaftConfig, TlsConfig } from '@k8sop/operator';

const raft = new RaftConfig(operatorName).serviceName(peerServiceName);

/** Listed peers are on loopback. The others are in the stage's own network namespaces, and use plaintext there. */
export const stageElection: RaftConfig = process.env['K8SOP_RAFT_PEERS'] ? raft : raft.tls(TlsConfig.disabled());
