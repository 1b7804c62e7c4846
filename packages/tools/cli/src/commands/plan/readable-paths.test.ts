import { mkdir, mkdtemp, realpath, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { readablePaths } from './readable-paths.ts';

it.each([
  ['{\n  "virtualStoreDir": "../../store/links",\n  "virtualStoreDirMaxLength": 120\n}', ['app', 'store/links']],
  ['virtualStoreDir: ../../store/links\n', ['app', 'store/links']],
  ['virtualStoreDir: .pnpm\n', ['app']],
  ['virtualStoreDir: /\n', ['app']],
])("lets handlers read pnpm's virtual store of %j, unless it holds the home directory", async (record, paths) => {
  const folder = await realpath(await mkdtemp(join(tmpdir(), 'k8sop-readable-')));
  onTestFinished(() => rm(folder, { recursive: true }));
  await mkdir(join(folder, 'app/node_modules'), { recursive: true });
  await writeFile(join(folder, 'app/node_modules/.modules.yaml'), record);
  expect(readablePaths([join(folder, 'app/operator.js')])).toEqual(paths.map((path) => join(folder, path)));
});
