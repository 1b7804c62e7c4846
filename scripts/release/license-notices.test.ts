import { mkdirSync, mkdtempSync, realpathSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root } from '../packages.ts';
import { noticesOf } from './license-notices.ts';

const installed = (name: string): string => realpathSync(join(root, 'node_modules', name));

it.each([
  [
    'classic-level',
    installed('classic-level'),
    ['The LevelDB Authors', 'Copyright 2011, Google', 'code of napi-macros'],
  ],
  ['@bufbuild/protobuf', installed('@bufbuild/protobuf'), ['Buf Technologies', 'Copyright 2008 Google']],
  ['undici', installed('undici'), ['Matteo Collina', 'Fedor Indutny']],
  [
    'jsonpath-plus',
    join(installed('@kubernetes/client-node'), '../../jsonpath-plus'),
    ['Stefan Goessner', 'Stephen Oney'],
  ],
])('the notices of %s include those of the code that it embeds', (name, folder, holders) => {
  const text = noticesOf({ name, folder }).join('\n');
  expect(holders.filter((holder) => !text.includes(holder))).toEqual([]);
});

it.each([
  ['other', {}, 'other has no license text'],
  ['other', { LICENSE: '\n' }, 'other has no license text'],
  ['classic-level', { LICENSE: 'MIT', 'node_modules/napi-macros/LICENSE': 'MIT' }, 'no notice in deps/leveldb'],
  ['@bufbuild/protobuf', { 'dist/esm/index.js': '// Generated\n' }, 'no notice in dist/esm/index.js'],
  ['undici', { LICENSE: 'MIT' }, 'undici contains code of llhttp, whose notice needs that package installed'],
])('fails for %s with the files %j', (name, files, message) => {
  const folder = mkdtempSync(join(tmpdir(), 'k8sop-notices-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  for (const [file, text] of Object.entries(files)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  expect(() => noticesOf({ name, folder })).toThrow(message);
});
