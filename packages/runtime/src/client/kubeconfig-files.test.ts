import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, expect, it } from 'vitest';
import { readContext } from './kubeconfig-files.ts';

const folder = await mkdtemp(join(tmpdir(), 'kubeconfig-files-'));
afterAll(() => rm(folder, { recursive: true }));

const config = `current-context: main
clusters: [{ name: c, cluster: { server: 'https://127.0.0.1:1' } }]
users:
- name: u
  user:
    token: hunter2
contexts:
- { name: main, context: &shared { cluster: c, user: u } }
`;

async function read(content: string | Uint8Array, context = 'main') {
  const file = join(folder, 'config');
  await writeFile(file, content);
  return readContext({ files: [file], context });
}

it('reads 1,000 contexts that share their fields through a merge key', async () => {
  const teams = Array.from({ length: 1000 }, (_, n) => `- { name: team-${n}, context: { <<: *shared } }\n`);
  expect((await read(config + teams.join(''), 'team-999')).user?.text('token')).toBe('hunter2');
});

it('reads a file with a byte-order mark and CRLF', async () => {
  expect((await read(`\ufeff${config.replaceAll('\n', '\r\n')}`)).user?.text('token')).toBe('hunter2');
});

it.each([
  ['UTF-16', Buffer.from(`\ufeff${config}`, 'utf16le'), 'is not UTF-8 text; save it as UTF-8'],
  ['lines that end with CR', config.replaceAll('\n', '\r'), 'line 1: a line ends with CR alone'],
  ['no-break spaces', config.replaceAll(' ', '\u00a0'), 'line 1: this line has the invisible character U+00A0'],
  [
    'one line that no-break spaces indent',
    config.replace('contexts:', '\u00a0\u00a0as: viewer\ncontexts:'),
    'line 7: this line has the invisible character',
  ],
  ['a token that begins with *', config.replace('hunter2', '*hunter2'), 'line 6: an alias has no anchor'],
  ['a token that begins with |', config.replace('hunter2', '|hunter2'), 'line 6: this is not valid YAML'],
  [
    'deep nesting',
    `${config}extensions: ${'['.repeat(1e6)}`,
    'line 9: values are nested beyond the limit of 200 levels',
  ],
  [
    'two clusters of one name',
    config.replace('clusters: [', "clusters: [{ name: c, cluster: { server: 'https://127.0.0.1:2' } }, "),
    'clusters has two entries with the name "c"',
  ],
  ['more than 32 MiB', config.padEnd(32 * 2 ** 20 + 1), 'is larger than the limit of 32 MiB'],
])('names the cause of a file with %s, and quotes no credential', async (_, content, message) => {
  const error = await read(content).catch((thrown: unknown) => thrown);
  expect(error).toMatchObject({ code: 'KUBECONFIG_INVALID', message: expect.stringContaining(message) });
  expect(String(error)).not.toContain('hunter2');
});
