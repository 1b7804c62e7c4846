/** One replica on this machine: without certificates, and with an election timeout for a busy CI runner. */
import { RaftConfig } from '@k8sop/operator';
import { operator } from '../src/operator.ts';

process.stdin.resume().on('end', () => process.exit()); // the test's process has exited

const election = new RaftConfig('test').host('127.0.0.1').electionTimeout('1s').heartbeat('100ms');
await operator.withLeaderElection(election).probes({ host: '127.0.0.1' }).run();
