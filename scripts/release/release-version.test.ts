import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { publishedPackages, root } from '../packages.ts';
import { filesWithOtherVersion, pendingChangesets, setVersion } from './release-version.ts';

it('all packages and instructions name one version', () => {
  const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
  expect(filesWithOtherVersion(root, version)).toEqual([]);
});

it('each package is published after the packages that it depends on', () => {
  const packages = publishedPackages();
  const names = packages.map(({ name }) => name);
  expect(names).toEqual(expect.arrayContaining(['k8sop', 'create-k8sop', '@k8sop/operator']));
  expect(names).not.toContain('@k8sop/k8sop');
  expect(packages.filter(({ needs }, index) => needs.some((name) => names.indexOf(name) > index))).toEqual([]);
});

it('a new version is written everywhere, and turns the changesets into its changelog', () => {
  const tree = mkdtempSync(join(tmpdir(), 'release-'));
  onTestFinished(() => rmSync(tree, { recursive: true }));
  const files = {
    'packages/k8sop/create/package.json':
      '{\n  "version": "1.0.0",\n  "dependencies": {\n    "k8sop": "1.0.0",\n    "yaml": "1.0.0"\n',
    'README.md': 'npx ./k8sop-1.0.0.tgz; image:1.0.0\n',
    'CHANGELOG.md': '# Changelog\n\n## 1.0.0\n\n- First.\n',
    '.changeset/a.md': '---\n"@k8sop/builders": minor\n---\n\nCosts $1\nless.\n',
    '.changeset/b.md': "---\n'@k8sop/runtime': patch\n'@k8sop/operator': major\n---\n\nRename it.\n",
  };
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(tree, file)), { recursive: true });
    writeFileSync(join(tree, file), text);
  }
  const read = (file: string): string => readFileSync(join(tree, file), 'utf8');
  expect(filesWithOtherVersion(tree, '1.1.0')).toEqual(['packages/k8sop/create/package.json', 'README.md']);

  setVersion(tree, '1.1.0');

  expect(read('packages/k8sop/create/package.json').match(/1\.\d\.0/g)).toEqual(['1.1.0', '1.1.0', '1.0.0']);
  expect(read('README.md')).toBe('npx ./k8sop-1.1.0.tgz; image:1.0.0\n');
  expect(read('CHANGELOG.md')).toBe(
    '# Changelog\n\n## 1.1.0\n\n### What you must do\n\n- Rename it.\n\n### New\n\n- Costs $1\n  less.\n\n## 1.0.0\n\n- First.\n',
  );
  expect(pendingChangesets(tree)).toEqual([]);
  expect(() => setVersion(tree, '1.1.0')).toThrow('already has 1.1.0');
});
