/** The operator of `database.ts`, with the election that `k8sop new --ha` writes. Set `ELECTION` to `raft`. */
import { RaftConfig } from '@k8sop/operator';
import { operator as database } from './database.ts';

const { NAME = 'database' } = process.env;

export const operator = database.withLeaderElection(
  new RaftConfig(NAME).serviceName(`${NAME}-peers`).certificates('managed'),
);
