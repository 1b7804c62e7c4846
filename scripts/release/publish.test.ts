import { execFileSync } from 'node:child_process';
import { mkdir, mkdtempDisposable, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { startLocalRegistry } from '../../packages/tools/k8sop/test/local-registry.ts';
import { type PackedFile, publish } from './publish.ts';

async function pack(folder: string, name: string, version: string): Promise<PackedFile> {
  await mkdir(join(folder, 'package'), { recursive: true });
  await writeFile(join(folder, 'package/package.json'), JSON.stringify({ name, version }));
  const file = join(folder, `${name.split('/')[1]}-${version}.tgz`);
  execFileSync('tar', ['-czf', file, '-C', folder, 'package']);
  return { name, version, file };
}

it('publishes a prerelease under the tag next, and skips what the registry has', async () => {
  await using folder = await mkdtempDisposable(join(tmpdir(), 'k8sop-publish-'));
  const published = await pack(join(folder.path, 'published'), '@k8sop/a', '1.0.0-rc.1');
  await using registry = await startLocalRegistry(join(folder.path, 'published'));
  const login = `${registry.url.replace('http:', '')}/:_authToken=test\n`;
  await writeFile(join(folder.path, '.npmrc'), registry.setting + login);
  for (const name of ['npm_config_userconfig', 'NPM_CONFIG_USERCONFIG']) vi.stubEnv(name, join(folder.path, '.npmrc'));
  for (const name of ['npm_config_registry', 'NPM_CONFIG_REGISTRY']) vi.stubEnv(name, registry.url);

  await publish([
    published,
    await pack(folder.path, '@k8sop/b', '1.0.0-rc.1'),
    await pack(folder.path, '@k8sop/c', '1.0.0'),
  ]);
  expect(registry.received).toMatchObject([
    { name: '@k8sop/b', 'dist-tags': { next: '1.0.0-rc.1' }, access: 'public' },
    { name: '@k8sop/c', 'dist-tags': { latest: '1.0.0' }, access: 'public' },
  ]);
});
