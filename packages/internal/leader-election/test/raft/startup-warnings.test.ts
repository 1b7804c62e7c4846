import { TlsConfig } from '@k8sop/raft-grpc/internal/tls-config';
import { expect, it, vi } from 'vitest';
import { RaftConfig, RaftNodeManager } from '../../src/index.ts';
import { managerWarnings, startupWarnings } from '../../src/raft/settings/startup-warnings.ts';

const raft = new RaftConfig('bare').nodeId(0).peers({ 0: '127.0.0.1:1' }).port(0);
const mtls = TlsConfig.mtls({ certFile: 'tls.crt', keyFile: 'tls.key', caFile: 'ca.crt' });

it("a replica warns that it ignores .bootstrap('expect'), and of nothing else", () => {
  expect(startupWarnings(raft.settings())).toEqual([]);
  expect(startupWarnings(raft.bootstrap('expect').settings())).toMatchObject([
    { message: expect.stringContaining('is ignored') },
  ]);
});

it.each([
  { of: 'nothing on loopback', config: raft, warnings: [] },
  {
    of: 'an ignored .dataDir()',
    config: raft.tls(mtls).dataDir('/data'),
    warnings: [/\/data .* is ignored.*withLevel/],
  },
  { of: 'ignored managed certificates', config: raft.tls(mtls).certificates('managed'), warnings: [/neither issues/] },
])('a manager in memory warns of $of, and does not call onProblem', async ({ config, warnings }) => {
  using emitWarning = vi.spyOn(process, 'emitWarning').mockReturnValue();
  const problems: string[] = [];
  await using node = RaftNodeManager.withMemory(config, { onProblem: (message) => problems.push(message) });
  await node.start();
  expect(emitWarning.mock.calls.map(([message]) => message)).toEqual(warnings.map((one) => expect.stringMatching(one)));
  expect(problems).toEqual([]);
});

it.each([
  { directory: '/data/', count: 0 },
  { directory: '/data/raft', count: 0 },
  { directory: '/elsewhere', count: 1 },
])('withLevel on $directory has $count warnings beside .dataDir("/data")', ({ directory, count }) => {
  expect(managerWarnings(raft.tls(mtls).dataDir('/data').settings(), directory)).toHaveLength(count);
});
