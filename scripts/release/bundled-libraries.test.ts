import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { Spec, Validation } from '@cyclonedx/cyclonedx-library';
import { build } from 'esbuild';
import { expect, it, onTestFinished } from 'vitest';
import { writeBundledLibraries } from './bundled-libraries.ts';

const installed = [
  { path: '.', name: 'app', version: '1.0.0', imports: ['@scope/a', 'b', 'c'] },
  { path: 'node_modules/@scope/a', name: '@scope/a', version: '1.0.0', imports: ['c'] },
  { path: 'node_modules/@scope/a/node_modules/c', name: 'c', version: '1.0.0', imports: [] },
  { path: 'node_modules/b', name: 'b', version: '1.0.0', imports: ['c'] },
  { path: 'node_modules/b/node_modules/c', name: 'c', version: '1.0.0', imports: [] },
  { path: 'node_modules/c', name: 'c', version: '2.0.0', imports: [] },
  { path: 'node_modules/unused', name: 'unused', version: '1.0.0', imports: [] },
];

it('lists each bundled version of a library once, as valid CycloneDX', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'k8sop-bundle-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const { path, name, version, imports } of installed) {
    mkdirSync(join(folder, path), { recursive: true });
    writeFileSync(join(folder, path, 'package.json'), JSON.stringify({ name, version, license: '(MIT OR ISC)' }));
    writeFileSync(join(folder, path, 'LICENSE'), `The license of ${name}.`);
    writeFileSync(join(folder, path, 'index.js'), imports.map((library) => `import '${library}';`).join('\n'));
  }
  const options = { absWorkingDir: folder, entryPoints: ['index.js'], bundle: true, write: false };
  const { metafile } = await build({ ...options, metafile: true });

  writeBundledLibraries({ folder, metafile }, join(folder, 'dist'));

  expect(readFileSync(join(folder, 'dist/THIRD-PARTY-LICENSES'), 'utf8')).toContain(
    'b 1.0.0 ((MIT OR ISC))\n\nThe license of b.',
  );
  const list = readFileSync(join(folder, 'dist/bundled.cdx.json'), 'utf8');
  expect(await new Validation.JsonStrictValidator(Spec.Version.v1dot6).validate(list)).toBeNull();
  expect(JSON.parse(list).components).toMatchObject([
    { purl: 'pkg:npm/%40scope/a@1.0.0' },
    { purl: 'pkg:npm/c@1.0.0' },
    { purl: 'pkg:npm/b@1.0.0' },
    { purl: 'pkg:npm/c@2.0.0' },
  ]);
});
