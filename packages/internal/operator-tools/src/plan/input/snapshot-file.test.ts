import { execFileSync } from 'node:child_process';
import { mkdir, mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readSnapshot, saveSnapshot } from './snapshot-file.ts';
import { lastAppliedAnnotation, type Snapshot } from './snapshot.ts';

const folder = await mkdtemp(join(tmpdir(), 'k8sop-snapshots-'));
afterAll(() => rm(folder, { recursive: true }));

async function fileWith(name: string, content: string | Buffer): Promise<string> {
  await writeFile(join(folder, name), content);
  return join(folder, name);
}

const managed = `    managedFields:
    - manager: kubectl
      operation: Apply
`;
const kubectl = `apiVersion: v1
items:
- apiVersion: v1
  data:
    password: aHVudGVyMg==
  kind: Secret
  metadata:
    creationTimestamp: "2024-01-02T03:04:05Z"
${managed}    name: db
    namespace: shop
    resourceVersion: "7"
    uid: 1-2-3
kind: List
metadata:
  resourceVersion: ""
`;
const secret = {
  apiVersion: 'v1',
  kind: 'Secret',
  data: { password: 'aHVudGVyMg==' },
  metadata: {
    creationTimestamp: '2024-01-02T03:04:05Z',
    managedFields: [{ manager: 'kubectl', operation: 'Apply' }],
    name: 'db',
    namespace: 'shop',
    resourceVersion: '7',
    uid: '1-2-3',
  },
};
const snapshot: Snapshot = {
  source: 'cluster prod',
  objects: [secret],
  coverage: [{ kind: 'Secret', namespaces: [], names: [], result: 'copied' }],
};
const { signal } = new AbortController();

it.each([
  ['YAML', kubectl],
  ['YAML with a byte-order mark and CRLF', `\ufeff${kubectl.replaceAll('\n', '\r\n')}`],
  ['a list in JSON', JSON.stringify({ apiVersion: 'v1', kind: 'List', items: [secret] }, undefined, 4)],
  ['one object in JSON', JSON.stringify(secret)],
])('reads what kubectl prints: %s', async (_, content) => {
  expect((await readSnapshot(await fileWith('dump', content))).objects).toEqual([secret]);
});

it('reads the files below a directory, and keeps the newest copy of an object', async () => {
  await mkdir(join(folder, 'dir/inner'), { recursive: true });
  await fileWith('dir/inner/new.yaml', kubectl.replace('"7"', '"10"'));
  await fileWith('dir/old.yml', kubectl);
  await fileWith('dir/notes.txt', 'not read');
  expect((await readSnapshot(join(folder, 'dir'))).objects).toMatchObject([{ metadata: { resourceVersion: '10' } }]);
});

it('saves Secret data only on request, also where kubectl apply has repeated it', async () => {
  const file = join(folder, 'saved.json');
  await saveSnapshot(file, snapshot, { secrets: true, signal });
  expect(await readSnapshot(file)).toEqual({ ...snapshot, source: file });
  const applied = {
    ...secret,
    metadata: { ...secret.metadata, annotations: { [lastAppliedAnnotation]: JSON.stringify(secret) } },
  };
  await saveSnapshot(file, { ...snapshot, objects: [applied] }, { secrets: false, signal });
  expect(await readFile(file, 'utf8')).not.toContain('aHVudGVyMg');
});

it('leaves no file when saving is interrupted', async () => {
  const empty = await mkdtemp(join(folder, 'empty-'));
  const interrupted = AbortSignal.abort(new Error('Ctrl-C'));
  await expect(saveSnapshot(join(empty, 'a.json'), snapshot, { secrets: false, signal: interrupted })).rejects.toThrow(
    'Ctrl-C',
  );
  expect(await readdir(empty)).toEqual([]);
});

it('rejects a saved snapshot that is truncated at any line', async () => {
  const file = join(folder, 'whole.json');
  await saveSnapshot(file, snapshot, { secrets: true, signal });
  const lines = (await readFile(file, 'utf8')).trimEnd().split('\n');
  for (let count = 1; count < lines.length; count++) {
    const truncated = await fileWith('truncated.json', lines.slice(0, count).join('\n'));
    await expect(readSnapshot(truncated)).rejects.toThrow('truncated.json is truncated or corrupt; save it again');
  }
});

it.each([
  ['no managedFields', kubectl.replace(managed, ''), 'run kubectl get with --show-managed-fields'],
  [
    'a truncated list',
    kubectl.slice(0, kubectl.indexOf('    uid')),
    'is truncated or is not a list of Kubernetes objects',
  ],
  [
    'broken YAML',
    kubectl.replace('password: aHVudGVyMg==', 'password: *aHVudGVyMg'),
    'bad.yaml:5: an alias has no anchor',
  ],
  ['a tab', kubectl.replace('  data:', '\tdata:'), 'bad.yaml:4: this line is indented with a tab'],
  ['UTF-16', Buffer.from(`\ufeff${kubectl}`, 'utf16le'), 'bad.yaml is not UTF-8 text; save it as UTF-8'],
  [
    'a line separator',
    kubectl.replace('aHVudGVyMg==', "'aHVudGVyMg\u2028      =='"),
    'use JSON, as kubectl get -o json prints it',
  ],
  [
    'more than 32 MiB of YAML',
    kubectl.padEnd(32 * 2 ** 20 + 1),
    'larger than the limit of 32 MiB; only a whole list in JSON may be larger',
  ],
  [
    'a deeply nested object',
    `{"items":[{"kind":"Secret","data":${'['.repeat(6000)}${']'.repeat(6000)}}]}`,
    'object 1 is nested beyond the limit of 200 levels',
  ],
  ['a manifest', 'apiVersion: v1\nkind: Secret\nmetadata:\n  name: db\n', 'object 1 has no valid metadata.uid'],
  ['nothing', '', 'has no objects'],
])('rejects a file with %s, without quoting it', async (_, content, message) => {
  const error = await readSnapshot(await fileWith('bad.yaml', content)).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: 'SNAPSHOT_INVALID', message: expect.stringContaining(message) });
  expect(String(error)).not.toContain('aHVudGVyMg');
});

it.each([
  ['JSON', async () => JSON.stringify({ items: (await readSnapshot(await fileWith('one.yaml', kubectl))).objects })],
  ['YAML', async () => kubectl],
])('reads %s from a pipe as from a file', async (format, content) => {
  const text = await content();
  const pipe = join(folder, `pipe-${format}`);
  execFileSync('mkfifo', [pipe]);
  const [piped] = await Promise.all([readSnapshot(pipe), writeFile(pipe, text)]);
  expect(piped.objects).toEqual((await readSnapshot(await fileWith('whole', text))).objects);
});
