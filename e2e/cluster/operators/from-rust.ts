/** The Rust framework's program for high availability, with `.owns()` added, and with the names of one install. Set `ELECTION` to `raft`. */
import { ConfigMap } from '@k8sop/builders';
import { Operator, RaftConfig, RaftNodeManager } from '@k8sop/operator';
import { Database, reconcile } from './database.ts';

const { NAME = 'database' } = process.env;
const nodeId = RaftNodeManager.nodeIdFromHostname();

export const operator = Operator.for(Database)
  .reconcile(reconcile)
  .owns(ConfigMap)
  .withLeaderElection(new RaftConfig(NAME).nodeId(nodeId).serviceName(`${NAME}-headless`).namespace(NAME));
