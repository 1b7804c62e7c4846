import { RaftConfig, TlsConfig } from '@k8sop/operator';
import { expect, it } from 'vitest';
import { startupWarnings } from '../../src/leader-election/raft/main-thread/startup-warnings.ts';
import { RunningOperator } from '../running-operator.ts';
import { startWithWebApps, webApps } from '../web-apps.ts';

const raft = new RaftConfig('bare').nodeId(0).peers({ 0: '127.0.0.1:1' }).port(0);
const mtls = TlsConfig.mtls({ certFile: 'tls.crt', keyFile: 'tls.key', caFile: 'ca.crt' });

it('a replica without TLS and a data directory logs one warning for each, with the fix', async () => {
  await using cluster = await startWithWebApps();
  await using running = await RunningOperator.start(cluster, webApps(async () => {}).withLeaderElection(raft));
  expect(running.log.lines.filter((line) => 'fix' in line)).toMatchObject([
    { level: 'warn', msg: expect.stringContaining('plaintext'), fix: expect.stringContaining('K8SOP_RAFT_TLS_DIR') },
    { level: 'warn', msg: expect.stringContaining('in memory'), fix: expect.stringContaining('.dataDir()') },
  ]);
});

it('a replica with TLS and a data directory has no startup warning', () => {
  expect(startupWarnings(raft.tls(mtls).dataDir('/data').settings())).toEqual([]);
});
