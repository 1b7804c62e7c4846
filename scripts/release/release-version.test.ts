import { execFileSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { publishedPackages, root } from '../packages.ts';
import { filesWithOtherVersion, pendingChangesets, setVersion } from './release-version.ts';

it('all packages have one version', () => {
  expect(new Set(publishedPackages().map(({ version }) => version)).size).toBe(1);
});

it('each package is published after the packages that it depends on', () => {
  const packages = publishedPackages();
  const names = packages.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['k8sop', 'create-k8sop', '@k8sop/operator']));
  expect(names).not.toContain('@k8sop/k8sop');
  expect(packages.filter(({ needs }, index) => needs.some((name) => names.indexOf(name) > index))).toEqual([]);
});

describe('setVersion', () => {
  const notes = {
    '.changeset/a.md': '---\n"@k8sop/builders": minor\n---\n\nCosts $1\nless.\n',
    '.changeset/b.md': '---\n"@k8sop/runtime": patch\n"@k8sop/builders": major\n---\n\nRename it.\n',
  };

  /** A workspace at 1.0.0 with this repository's configuration of changesets. */
  function workspace(extraFiles: Readonly<Record<string, string>>) {
    const tree = mkdtempSync(join(tmpdir(), 'release-'));
    onTestFinished(() => rmSync(tree, { recursive: true }));
    const manifest = (name: string, more = {}): string => JSON.stringify({ name, version: '1.0.0', ...more });
    const config = JSON.parse(readFileSync(join(root, '.changeset/config.json'), 'utf8'));
    const files = {
      'pnpm-workspace.yaml': 'packages: [".", "packages/*"]\n',
      'package.json': manifest('k8sop'),
      'packages/builders/package.json': manifest('@k8sop/builders'),
      'packages/runtime/package.json': manifest('@k8sop/runtime'),
      'packages/create/package.json': manifest('create-k8sop', { dependencies: { k8sop: 'workspace:1.0.0' } }),
      'packages/app/package.json': manifest('app', { private: true, dependencies: { '@k8sop/builders': '^1.0.0' } }),
      'README.md': 'npx ./k8sop-1.0.0.tgz; image:1.0.0\n',
      'CHANGELOG.md': '# Changelog\n\n## 1.0.0\n\n- First.\n',
      '.changeset/config.json': JSON.stringify({ ...config, ignore: ['app'] }),
      ...extraFiles,
    };
    for (const [file, text] of Object.entries(files)) {
      mkdirSync(dirname(join(tree, file)), { recursive: true });
      writeFileSync(join(tree, file), text);
    }
    symlinkSync(join(root, 'node_modules'), join(tree, 'node_modules'));
    execFileSync('git', ['init', '--quiet'], { cwd: tree });
    return { tree, read: (file: string): string => readFileSync(join(tree, file), 'utf8') };
  }

  it('writes the given version everywhere, whatever the levels of the changesets', async () => {
    const { tree, read } = workspace(notes);
    expect(filesWithOtherVersion(tree, '1.1.0')).toEqual(['README.md']);

    await setVersion(tree, '1.1.0');

    expect(JSON.parse(read('package.json'))).toMatchObject({ version: '1.1.0' });
    expect(JSON.parse(read('packages/create/package.json'))).toMatchObject({
      version: '1.1.0',
      dependencies: { k8sop: 'workspace:1.1.0' },
    });
    expect(read('README.md')).toBe('npx ./k8sop-1.1.0.tgz; image:1.0.0\n');
    expect(pendingChangesets(tree)).toEqual([]);
  });

  it('updates the ranges of an app, also if the version exceeds the level of the changesets', async () => {
    const { tree, read } = workspace({ '.changeset/a.md': '---\n"@k8sop/runtime": patch\n---\n\nFaster.\n' });

    await setVersion(tree, '2.0.0');

    expect(JSON.parse(read('packages/app/package.json'))).toMatchObject({
      version: '1.0.0',
      dependencies: { '@k8sop/builders': '^2.0.0' },
    });
  });

  it("writes each note into its package's changelog and into that of k8sop", async () => {
    const { tree, read } = workspace(notes);

    await setVersion(tree, '1.1.0');

    expect(read('packages/runtime/CHANGELOG.md')).toContain('## 1.1.0\n\n### Patch Changes\n\n- Rename it.\n');
    expect(read('CHANGELOG.md')).toBe(
      '# Changelog\n\n## 1.1.0\n\n### Major Changes\n\n- Rename it.\n\n### Minor Changes\n\n- Costs $1\n  less.\n\n## 1.0.0\n\n- First.\n',
    );
  });

  it('only renames the packed files after `changeset version` has set the version', async () => {
    const { tree, read } = workspace({ 'README.md': 'npx ./k8sop-0.9.0.tgz\n' });
    await setVersion(tree, '1.0.0');
    expect(read('README.md')).toBe('npx ./k8sop-1.0.0.tgz\n');
  });

  it.each([
    ['1.0.0', notes, 'CHANGELOG.md already has 1.0.0'],
    ['1.1', notes, 'must look like 1.2.3'],
    ['1.1.0', {}, 'there is no changeset'],
  ])('rejects %s, case %#', async (version, files, message) => {
    await expect(setVersion(workspace(files).tree, version)).rejects.toThrow(message);
  });
});
