import { once } from 'node:events';
import { mkdtempSync, rmSync } from 'node:fs';
import { createServer, type RequestListener } from 'node:http';
import type { AddressInfo } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished, vi } from 'vitest';
import { outdatedLibraries } from './outdated-libraries.ts';

/** A registry in which each package is at 2.0.0, except that `unknown` does not exist. */
const respond: RequestListener = ({ url = '' }, response) => {
  const name = url.slice(1);
  const versions = { '2.0.0': { name, version: '2.0.0' } };
  response.writeHead(name === 'unknown' ? 404 : 200, { 'content-type': 'application/json' });
  response.end(JSON.stringify({ name, 'dist-tags': { latest: '2.0.0' }, versions }));
};

it('lists the libraries that have a newer version, and those that the registry does not know', async () => {
  await using registry = createServer(respond);
  await once(registry.listen(0, '127.0.0.1'), 'listening');
  const cache = mkdtempSync(join(tmpdir(), 'k8sop-npm-cache-'));
  onTestFinished(() => rmSync(cache, { recursive: true }));
  vi.stubEnv('npm_config_registry', `http://127.0.0.1:${(registry.address() as AddressInfo).port}`);
  vi.stubEnv('npm_config_noproxy', '127.0.0.1');
  vi.stubEnv('npm_config_cache', cache);

  const lines = await outdatedLibraries([
    { name: 'old', version: '1.0.0' },
    { name: 'current', version: '2.0.0' },
    { name: 'unknown', version: '1.0.0' },
  ]);

  expect(lines).toEqual([
    'bundled old 1.0.0: the latest version is 2.0.0',
    'bundled unknown 1.0.0: not checked, because npm view unknown failed',
  ]);
});
