/** Replicas that reach each other, while some cannot reach the API server. */
import { writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { Links } from '../../harness/links.ts';
import { openBusyStage, setImage, writeAfter, writeOfGeneration } from './busy-stage.ts';

it('a leader that cannot reach the API server stays until another replica can, and then transfers leadership', async () => {
  const stage = await openBusyStage({ disk: false, env: { K8SOP_LOG_LEVEL: 'debug' } });
  const { access, kubeconfig, oracle } = stage.server;
  const port = Number(new URL(access.url).port);
  await using links = await Links.open([port, port, port]);
  for (const { ordinal } of stage.replicas) {
    const KUBECONFIG = join(stage.directory, `kubeconfig-${ordinal}`);
    await writeFile(KUBECONFIG, kubeconfig.replaceAll(`:${port}`, `:${links.port(ordinal, ordinal)}`));
    stage.replica(ordinal).start({ KUBECONFIG });
  }
  await stage.awaitVoters(3);
  await writeOfGeneration(stage, 1);
  for (const { ordinal } of stage.replicas) links.cut(ordinal);
  const first = await Promise.any(
    stage.replicas.map((one) =>
      one.logged(({ msg }) => msg === 'raft: no voter reaches the API server; keeping the leadership').then(() => one),
    ),
  );
  expect(stage.leader).toBe(first);
  const { token } = oracle;
  const connected = stage.replica((first.ordinal + 2) % 3); // the last in the order of transfers
  links.heal(connected.ordinal);
  await setImage(stage, 'nginx:2');
  await writeAfter(stage, token);
  await connected.leads();
  expect(oracle.overlaps).toEqual([]);
}, 180_000);
