import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { openClusterAuth } from './open-cluster-auth.ts';

it.each([
  ["Go's zero time, which means no expiry", '0001-01-01T00:00:00Z', 1],
  ['a time in the past', '2001-01-01T00:00:00Z', 3],
])('a plugin that prints %s runs as often as with kubectl', async (_, expirationTimestamp, runCount) => {
  const folder = await mkdtemp(join(tmpdir(), 'exec-plugin-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  const apiVersion = 'client.authentication.k8s.io/v1';
  const credential = JSON.stringify({
    apiVersion,
    kind: 'ExecCredential',
    status: { token: 'a', expirationTimestamp },
  });
  await writeFile(join(folder, 'login'), `#!/bin/sh\nprintf x >> '${folder}/runs'\necho '${credential}'\n`, {
    mode: 0o755,
  });
  const config = {
    'current-context': 'c',
    clusters: [{ name: 'c', cluster: { server: 'https://127.0.0.1:1' } }],
    contexts: [{ name: 'c', context: { cluster: 'c', user: 'u' } }],
    users: [{ name: 'u', user: { exec: { apiVersion, command: './login', interactiveMode: 'Never' } } }],
  };
  await writeFile(join(folder, 'config'), JSON.stringify(config));
  const auth = await openClusterAuth({ kubeconfig: join(folder, 'config') });
  for (let request = 0; request < 3; request++) await auth.credentials({ signal: new AbortController().signal });
  expect(await readFile(join(folder, 'runs'), 'utf8')).toHaveLength(runCount);
});
