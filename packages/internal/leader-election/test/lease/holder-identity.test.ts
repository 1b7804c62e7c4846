/** Which earlier holders a process may take for dead. The lock is real, so each test has a pod name of its own. */
import { execFileSync, spawnSync } from 'node:child_process';
import { randomUUID } from 'node:crypto';
import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { type HolderIdentity, newHolderIdentity } from '../../src/lease/holder-identity.ts';

const program = join(import.meta.dirname, '../fixtures/print-identity.ts');
const lease = 'default/op';
const hasNamespaces = spawnSync('unshare', ['-rn', 'true']).status === 0;
const skipNote = hasNamespaces ? '' : ' (skipped: needs a network namespace of its own, `unshare -rn`)';

function identityOfExited(pod: string, node: readonly string[] = [process.execPath]): HolderIdentity {
  const [command, ...args] = [...node, program, pod, lease];
  return JSON.parse(execFileSync(command, args, { encoding: 'utf8', stdio: 'pipe' })) as HolderIdentity;
}

const provesDeath = ({ predecessorPrefix }: HolderIdentity, { identity }: HolderIdentity): boolean =>
  predecessorPrefix !== undefined && identity.startsWith(predecessorPrefix);

describe.runIf(process.platform === 'linux')('the identity of a candidate on Linux', () => {
  it('proves the death of an earlier process of its pod, and differs from its identity', async () => {
    const pod = randomUUID();
    const earlier = identityOfExited(pod);
    const own = await newHolderIdentity(pod, lease);
    expect(provesDeath(own, earlier)).toBe(true);
    expect(own.identity).not.toBe(earlier.identity);
  });

  it('proves nothing about a process that ran without the lock, and the reverse', async () => {
    const pod = randomUUID();
    const first = await newHolderIdentity(pod, lease);
    const second = identityOfExited(pod);
    expect([provesDeath(first, second), provesDeath(second, first)]).toEqual([false, false]);
  });

  it('proves nothing about a replica of 0.17.0 in its pod', async () => {
    const pod = randomUUID();
    expect(provesDeath(await newHolderIdentity(pod, lease), { identity: `${pod}_${randomUUID()}` })).toBe(false);
  });

  it.runIf(hasNamespaces)(`proves nothing about another pod of the same name${skipNote}`, async () => {
    const pod = randomUUID();
    const namesake = identityOfExited(pod, ['unshare', '-rn', process.execPath]);
    expect(namesake.predecessorPrefix).toBeDefined();
    expect(provesDeath(await newHolderIdentity(pod, lease), namesake)).toBe(false);
  });

  it('has a lock for each Lease of a pod', async () => {
    const pod = randomUUID();
    const [first, second] = [await newHolderIdentity(pod, lease), await newHolderIdentity(pod, 'default/other')];
    expect(second.predecessorPrefix).toBeDefined();
    expect(provesDeath(second, first)).toBe(false);
  });

  it('begins with the name of its pod, with the lock and without', async () => {
    const pod = randomUUID();
    const both = [await newHolderIdentity(pod, lease), await newHolderIdentity(pod, lease)];
    expect(both.map(({ identity }) => identity.split('_')[0])).toEqual([pod, pod]);
  });
});

it('a process that cannot read /proc gets an identity that proves nothing', () => {
  const sources = join(import.meta.dirname, '../..');
  const restricted = [process.execPath, '--permission', `--allow-fs-read=${sources}`];
  expect(identityOfExited('pod', restricted)).toEqual({ identity: expect.stringMatching(/^pod_[^_]+$/) });
});
