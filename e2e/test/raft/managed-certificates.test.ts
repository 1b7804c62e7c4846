/** Three replicas, each a process, that issue their own peer certificates. */
import { mkdir, readdir } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { openBusyStage } from './busy-stage.ts';

const secret = '/api/v1/namespaces/default/secrets/peers-tls';

it('replicas bootstrap with mTLS, and readmit a new pod after their Secret was deleted', async () => {
  const stage = await openBusyStage({ env: { K8SOP_RAFT_TLS_SECRET: 'peers-tls' } });
  const startPod = async (ordinal: number, volume: string): Promise<void> => {
    await mkdir(join(stage.directory, volume));
    stage.replica(ordinal).start({ K8SOP_RAFT_TLS_DIR: join(stage.directory, volume) });
  };
  await Promise.all([0, 1, 2].map((ordinal) => startPod(ordinal, `tls-${ordinal}`)));
  await stage.awaitVoters(3, 1);
  expect(await readdir(join(stage.directory, 'tls-0'))).toEqual(['ca.crt', 'tls.crt', 'tls.key']);

  await stage.api.delete(secret);
  await expect.poll(() => stage.api.get(secret), { timeout: 30_000 }).toBeDefined();
  expect((await stage.replica(2).stop()).code).toBe(0);
  await startPod(2, 'tls-new');
  await stage.replica(2).logged(({ leader }) => Number(leader) >= 0);
}, 180_000);
