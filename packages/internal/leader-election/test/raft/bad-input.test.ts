import { chmod, mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { crc32 } from 'node:zlib';
import { RaftConfig, RaftNodeManager } from '@k8sop/leader-election';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';

let directory = '';

beforeEach(async () => {
  directory = await mkdtemp(join(tmpdir(), 'k8sop-ha-bad-'));
});
afterEach(async () => {
  vi.unstubAllEnvs();
  await chmod(directory, 0o700);
  await rm(directory, { recursive: true, force: true });
});

const config: RaftConfig = new RaftConfig('bad').nodeId(0).peers({ 0: '127.0.0.1:7000' }).port(0).bootstrap('expect');

describe('an invalid configuration is rejected with a message that names the fix', () => {
  it.each([
    {
      what: 'an even number of voters',
      attempt: () => config.maxVoters(4),
      expected: 'maxVoters 4 is not 1, 3, 5 or 7: an even number needs a larger quorum and tolerates no more failures',
    },
    {
      what: 'an election timeout below the heartbeat',
      attempt: () => config.electionTimeout('100ms').heartbeat('200ms').settings(),
      expected:
        'heartbeat 200 ms is more than a quarter of the election timeout of 100 ms: lower it, or raise the timeout',
    },
    {
      what: 'a heartbeat too slow for the timeout',
      attempt: () => config.heartbeat('40ms').settings(),
      expected:
        'heartbeat 40 ms is more than a quarter of the election timeout of 150 ms: lower it, or raise the timeout',
    },
    {
      what: 'a heartbeat of less than two ticks',
      attempt: () => config.heartbeat('15ms').settings(),
      expected: 'heartbeat 15 ms is below 20 ms: raise it',
    },
    ...[99, 155, 20_000].map((timeoutMs) => ({
      what: `an election timeout of ${timeoutMs} ms`,
      attempt: () => config.electionTimeout(`${timeoutMs}ms`).heartbeat('20ms').settings(),
      expected: `electionTimeout ${timeoutMs} ms is not one of 100 ms, 110 ms … 10 s: use the nearest`,
    })),
    {
      what: 'a negative ordinal',
      attempt: () => config.nodeId(-1),
      expected: 'nodeId -1 is not an ordinal: use an integer of at least 0',
    },
    {
      what: 'an ordinal that is not among the peers',
      attempt: () => config.nodeId(3).settings(),
      expected: 'nodeId 3 is not among peers 0: add its host:port there, or correct the id',
    },
    {
      what: 'a peer without a port',
      attempt: () => config.peers({ 0: 'elsewhere' }).settings(),
      expected: 'peers: "elsewhere" is not host:port, as in "127.0.0.1:8080"',
    },
    {
      what: 'a port out of range',
      attempt: () => config.port(70_000).settings(),
      expected: 'port 70000 is not valid: use 1 to 65535, or 0 for any free one',
    },
    {
      what: 'an invalid cluster name',
      attempt: () => new RaftConfig('No Name'),
      expected: 'clusterName "No Name" is not a valid name: use at most 200 of a-z, 0-9, "-" and "."',
    },
    {
      what: 'neither Service nor peers',
      attempt: () => new RaftConfig('c').nodeId(0).settings(),
      expected: 'call .serviceName(…) with the headless Service of the StatefulSet, or .peers(…) without one',
    },
  ])('$what', ({ attempt, expected }) => {
    expect(attempt).toThrow(
      expect.objectContaining({ code: 'RAFT_INVALID_OPTION', message: expect.stringContaining(expected) }),
    );
  });

  it.each([
    { field: 'namespace', value: 'Bad NS', attempt: (good: RaftConfig) => good.namespace('Bad NS') },
    { field: 'service', value: 'my_raft', attempt: (good: RaftConfig) => good.serviceName('my_raft') },
    { field: 'clusterDomain', value: 'local.', attempt: (good: RaftConfig) => good.clusterDomain('local.') },
  ])('a $field that is not a DNS name', ({ field, value, attempt }) => {
    vi.stubEnv('POD_NAME', 'ha-0');
    const wrong = attempt(new RaftConfig('c').serviceName('c-raft').namespace('default'));
    expect(() => wrong.settings()).toThrow(
      expect.objectContaining({
        code: 'DNS_NAME_INVALID',
        message: expect.stringMatching(new RegExp(`^${field} "${value}" is not a DNS (label|name): use`)),
      }),
    );
  });

  it.each([
    { variable: 'corp.example', used: 'corp.example' },
    { variable: '', used: 'in.code' },
  ])('K8SOP_CLUSTER_DOMAIN="$variable" makes $used the cluster domain', ({ variable, used }) => {
    vi.stubEnv('K8SOP_CLUSTER_DOMAIN', variable);
    expect(config.clusterDomain('in.code').settings().clusterDomain).toBe(used);
  });

  it('a host name without an ordinal', () => {
    vi.stubEnv('POD_NAME', 'laptop');
    const named = new RaftConfig('c').serviceName('c-raft');
    expect(() => named.settings()).toThrow(
      expect.objectContaining({
        code: 'POD_NAME_INVALID',
        message: expect.stringMatching(
          /^host name "laptop" does not end in a StatefulSet ordinal .*; run the pods in a StatefulSet, or give the node id yourself$/,
        ),
      }),
    );
  });

  it('a malformed K8SOP_RAFT_PEERS', () => {
    vi.stubEnv('K8SOP_RAFT_PEERS', '0=somewhere');
    expect(() => config.settings()).toThrow('K8SOP_RAFT_PEERS: "0=somewhere" is not ordinal=host:port');
  });

  it('mTLS comes from a mounted Secret', () => {
    vi.stubEnv('K8SOP_RAFT_TLS_DIR', '/etc/tls');
    expect(config.settings().tls).toMatchObject({ mode: 'mtls', files: { caFile: '/etc/tls/ca.crt' } });
  });
});

describe('an unusable data directory', () => {
  it('of another program is rejected and left unchanged', async () => {
    await writeFile(join(directory, 'holiday.jpg'), 'x');
    await using node = RaftNodeManager.withLevel(config, directory);
    await expect(node.start()).rejects.toThrow(directory);
    expect(await readdir(directory)).toEqual(['holiday.jpg']);
  });

  it('that is not writable is rejected with its path', async () => {
    const file = join(directory, 'a-file');
    await writeFile(file, 'x');
    await using node = RaftNodeManager.withLevel(config, join(file, 'data'));
    await expect(node.start()).rejects.toMatchObject({
      code: expect.stringMatching(/^STORAGE_/),
      message: expect.stringContaining(join(file, 'data')),
    });
  });

  it('of a newer format is rejected and left unchanged', async () => {
    const first = RaftNodeManager.withLevel(config, directory);
    await first.start();
    await first.shutdown();
    const words = 'k8sop-raft 999';
    await writeFile(join(directory, 'FORMAT'), `${words} ${crc32(words).toString(16).padStart(8, '0')}\n`);
    const before = (await readdir(directory)).sort();
    await using node = RaftNodeManager.withLevel(config, directory);
    await expect(node.start()).rejects.toMatchObject({
      code: 'STORAGE_FORMAT_NEWER',
      message: expect.stringContaining('999'),
    });
    expect((await readdir(directory)).sort()).toEqual(before);
  });

  it('in use by another process is rejected', async () => {
    await using first = RaftNodeManager.withLevel(config, directory);
    await first.start();
    await using second = RaftNodeManager.withLevel(config, directory);
    await expect(second.start()).rejects.toMatchObject({ code: expect.stringMatching(/^STORAGE_/) });
  });
});
