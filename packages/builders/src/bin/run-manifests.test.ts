import { spawnSync, type SpawnSyncReturns } from 'node:child_process';
import { mkdtemp, readdir, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { KubeObject } from '../kinds/kind.ts';
import { runManifests } from './run-manifests.ts';

const index = JSON.stringify(new URL('../index.ts', import.meta.url).href);
const crd = JSON.stringify(new URL('../crd/index.ts', import.meta.url).href);
let directory = '';

beforeAll(async () => {
  directory = await mkdtemp(join(tmpdir(), 'run-manifests-'));
  const imports = `import { ConfigMap, Deployment, Container, Service, manifests } from ${index};\n`;
  const files = {
    'stack.ts': `${imports}
      export const config: ConfigMap = new ConfigMap('cfg').data('a', 'b');
      export const all = manifests(config, new Deployment('web').container(new Container('app', 'nginx:1')));
      export const plain = [{ apiVersion: 'v1', kind: 'Namespace', metadata: { name: 'n' } }];
      export const count = 3;
      export function helper(text: string) {}`,
    'broken.ts': `${imports}
      export const one = new ConfigMap('One');
      export const two = new Deployment('two').container(new Container('app', 'nginx:1').port(0));`,
    'lonely.ts': `${imports} export const service = new Service('web').port(80);`,
    'warned.ts': `${imports} export const web = new Deployment('web').container(new Container('app', 'nginx'));`,
    'as-js.ts': "export * from './empty.js';",
    'bare.ts': "export * from './empty';",
    'empty.ts': 'export const nothing = 1;',
    'syntax.ts': 'export const a = {',
    'throws.ts': 'throw new Error("no DATABASE_URL");',
    'throws-text.ts': 'throw "text";',
    'default.ts': `${imports} export default new ConfigMap('cfg');`,
    'plain.yaml': 'kind: ConfigMap',
    'plain.json': '{"apiVersion":"v1","kind":"ConfigMap","metadata":{"name":"cfg"}}',
    'list.ts':
      'export const l = { apiVersion: "v1", kind: "List", items: [{ apiVersion: "v1", kind: "ConfigMap", metadata: { name: "cfg" } }] };',
    'failing.ts': `${imports} export const later = Promise.reject(new Error('no database'));`,
    'held.ts': `${imports} const map = (name) => new ConfigMap(name);
      export const record = { dev: map('record'), port: 80, deeper: [{ prod: map('deeper') }] };
      export const byName = new Map([['a', map('map')]]);
      export const all = new Set([map('set')]);
      export const later = Promise.resolve([map('promise')]);
      export const circle = { first: map('circle') }; circle.self = circle;`,
    'instance.ts': `${imports} class Stack { config = new ConfigMap('cfg'); } export const stack = new Stack();`,
    'maker.ts': `${imports} export const make = () => new ConfigMap('cfg'); export class Helper {}`,
    'maker-too.ts': `${imports} export const make = () => new ConfigMap('cfg'); export const cfg = make();`,
    'same-file.ts': `const run = (name) => ({ apiVersion: 'batch/v1', kind: 'Job', metadata: { generateName: 'run-' }, spec: { name } });
      export const jobs = [run('import'), run('export')];
      const event = (apiVersion) => ({ apiVersion, kind: 'Event', metadata: { name: 'e' } });
      export const events = [event('v1'), event('events.k8s.io/v1')];
      const role = (name) => ({ apiVersion: 'rbac.authorization.k8s.io/v1', kind: 'ClusterRole', metadata: { name } });
      export const roles = [role('App'), role('app')];`,
    'lively.ts': `${imports} console.log('loading'); setInterval(() => {}, 1000); export const cfg = new ConfigMap('cfg');`,
    'called.ts': `${imports}

      export const all = manifests(5);`,
    'syntax.mjs': 'const a = 1;\nexport const b = {',
    'half.ts': `${imports} export const ok = new ConfigMap('ok'); export const half = { apiVersion: 'v1', kind: 'ConfigMap' };`,
    'mixed.ts': `${imports} export const mixed = [new ConfigMap('ok'), 5]; export const when = new Date();`,
    'custom.ts': `${imports} import { customResource } from ${crd};
      export const WebApp = customResource({ group: 'example.com', version: 'v1', kind: 'WebApp', spec: { type: 'object' } });
      export const kinds = [WebApp];
      export const all = manifests(WebApp.crd(), new ConfigMap('cfg'));`,
    'resource.ts': `import { customResource } from ${crd};
      export const WebApp = customResource({ group: 'example.com', version: 'v1', kind: 'WebApp', spec: { type: 'object' } });
      export function reconcile(ctx) {}`,
    'operator.ts': `${imports} import { customResource } from ${crd};
      export const WebApp = customResource({ group: 'example.com', version: 'v1', kind: 'WebApp', spec: { type: 'object' } });
      export const operator = { run() {}, manifests: async () => manifests(WebApp.crd(), new ConfigMap('deployed')) };`,
    'alone.ts': `${imports}
      export const operator = { run() {}, manifests: async () => manifests(new ConfigMap('deployed')) };`,
    'starts.ts': `${imports}
      // The way in which another copy of k8sop reports a .run().
      const operator = { run() { globalThis[Symbol.for('k8sop.take')](this); return new Promise(() => {}); },
        manifests: async () => manifests(new ConfigMap('started')) };
      await operator.run();`,
    'strange.ts': 'export const strange = { toJSON: () => ({ a: 1 }) };',
    'twice.ts': `${imports} export const config = new ConfigMap('cfg').data('a', 'other');`,
  };
  for (const [name, content] of Object.entries(files)) await writeFile(join(directory, name), content);
});

afterAll(() => rm(directory, { recursive: true }));

async function run(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  let out = '';
  let err = '';
  const code = await runManifests(args, { out: (text) => void (out += text), err: (text) => void (err += text) });
  return { code, out, err };
}

/** The command in a process of its own, as users start it. */
function start(name: string): SpawnSyncReturns<string> {
  const command = fileURLToPath(new URL('k8sop-manifests.ts', import.meta.url));
  const args = ['--conditions=@k8sop/source', command, file(name)];
  return spawnSync(process.execPath, args, { encoding: 'utf8', timeout: 30_000 });
}

function file(name: string): string {
  return join(directory, name);
}

describe('k8sop-manifests', () => {
  it('prints every exported manifest once, in installation order', async () => {
    const { code, out, err } = await run(file('stack.ts'));
    expect([code, err]).toEqual([0, '']);
    const kinds = parseAllDocuments(out).map((document) => (document.toJS() as { kind: string }).kind);
    expect(kinds).toEqual(['Namespace', 'ConfigMap', 'Deployment']);
  });

  it('prints JSON', async () => {
    const { out } = await run(file('stack.ts'), '--format', 'json');
    expect(JSON.parse(out)).toMatchObject({ kind: 'List', items: [{ kind: 'Namespace' }, {}, {}] });
  });

  it('writes files and prints their paths', async () => {
    const target = file('out');
    const { code, out } = await run(file('stack.ts'), '--out', target, '--format', 'json');
    expect(code).toBe(0);
    expect(out.trim().split('\n')).toEqual((await readdir(target)).map((name) => join(target, name)));
  });

  it('finds manifests in objects, arrays, maps, sets and promises', async () => {
    const { code, out, err } = await run(file('held.ts'));
    expect([code, err]).toEqual([0, '']);
    const names = parseAllDocuments(out).map((document) => (document.toJS() as KubeObject).metadata.name);
    expect(names.toSorted((a = '', b = '') => a.localeCompare(b))).toEqual([
      'circle',
      'deeper',
      'map',
      'promise',
      'record',
      'set',
    ]);
  });

  it('names exported functions that may return manifests, because it calls none', async () => {
    const { code, err } = await run(file('maker-too.ts'));
    expect([code, err]).toEqual([0, expect.stringContaining('functions are not called (make); export what they')]);
  });

  it('gives each object a file of its own, and names files whose objects are gone', async () => {
    const target = file('own-files');
    const { out } = await run(file('same-file.ts'), '--out', target);
    expect(new Set(out.trim().toLowerCase().split('\n')).size).toBe(6);
    expect(await readdir(target)).toHaveLength(6);
    const { err } = await run(file('default.ts'), '--out', target);
    expect(err).toContain('also holds objects that are not exported; remove ');
    expect(err.match(/\.yaml/g)).toHaveLength(6);
  });

  it('prints CRDs separately from the objects that need them', async () => {
    const kindsOf = async (only: string): Promise<unknown> =>
      (await run(file('custom.ts'), '--only', only)).out.match(/^kind: .*/gm);
    expect(await kindsOf('definitions')).toEqual(['kind: CustomResourceDefinition']);
    expect(await kindsOf('objects')).toEqual(['kind: ConfigMap']);
  });

  it('sends the console output of modules to stderr, and exits even if a module keeps a timer', () => {
    const { status, stdout, stderr } = start('lively.ts');
    expect([status, stdout.split('\n')[0]]).toEqual([0, 'apiVersion: v1']);
    expect(stderr).toContain('loading');
  });

  it.each([
    ['syntax.mjs', 'syntax.mjs:2: Unexpected end of input'],
    ['throws.ts', 'throws.ts:1: no DATABASE_URL'],
    ['called.ts', 'called.ts:4 [0]  TYPE  must be a builder'],
  ])('reports the line of the error in %s', (name, message) => {
    expect(start(name)).toMatchObject({ status: 1, stdout: '', stderr: expect.stringContaining(message) as string });
  });

  it('lists all problems of all files and exits 1', async () => {
    const { code, out, err } = await run(file('broken.ts'), file('twice.ts'));
    expect([code, out]).toEqual([1, '']);
    expect(err).toMatch(/2 problems/);
    expect(err).toMatch(/ConfigMap "One" metadata\.name {2}NAME/);
    expect(err).toMatch(/Deployment "two" spec\.template\.spec\.containers\[0\]\.ports\[0\].* {2}PORT/);
  });

  it('rejects two different objects with one name', async () => {
    const { code, err } = await run(file('stack.ts'), file('twice.ts'));
    expect(code).toBe(1);
    expect(err).toContain('ConfigMap/cfg  DUPLICATE');
  });

  it('lints: errors exit 1, warnings do not, external names are trusted', async () => {
    const lonely = await run(file('lonely.ts'), '--lint');
    expect(lonely.code).toBe(1);
    expect(lonely.err).toMatch(/^error {2}service-selects-nothing {2}Service\/web {2}spec\.selector/);
    const warned = await run(file('warned.ts'), '--lint');
    expect(warned).toMatchObject({ code: 0, err: expect.stringContaining('warn  image-tag') as string });
    expect((await run(file('lonely.ts'))).err).toBe('');
    const silenced = await run(file('lonely.ts'), '--lint', '--rule', 'service-selects-nothing=off');
    expect(silenced).toMatchObject({ code: 0, err: '' });
  });

  it.each([
    [[], 'at least one FILE is required'],
    [['a.ts', '--format', 'xml'], '--format xml must be yaml or json'],
    [['a.ts', '--only', 'crds'], '--only crds must be definitions or objects'],
    [['a.ts', '--rule', 'image-tags=off'], 'there is no rule image-tags; did you mean image-tag?'],
    [['a.ts', '--rule', 'image-tag=no'], 'must end with =off, =warn or =error'],
    [['a.ts', '--wrong'], "Unknown option '--wrong'"],
  ])('bad usage %j exits 2', async (args, message) => {
    const { code, err } = await run(...args);
    expect(code).toBe(2);
    expect(err).toContain(message);
    expect(err).toContain('usage: k8sop-manifests FILE…');
  });

  it.each(['as-js.ts', 'bare.ts'])('names the TypeScript file that the import of %s has missed', (name) => {
    const command = fileURLToPath(new URL('k8sop-manifests.ts', import.meta.url));
    const { stderr } = spawnSync(process.execPath, ['--conditions=@k8sop/source', command, file(name)], {
      encoding: 'utf8',
    });
    expect(stderr).toContain('so import empty.ts');
  });

  it('fails when a file exports nothing or does not exist', async () => {
    expect(await run(file('empty.ts'))).toMatchObject({
      code: 1,
      err: expect.stringContaining('exports no builder') as string,
    });
    expect((await run(file('gone.ts'))).code).toBe(1);
  });

  it.each([
    ['syntax.ts', 'syntax.ts: '],
    ['throws.ts', 'throws.ts: no DATABASE_URL'],
    ['instance.ts', 'export stack  TYPE  is a Stack that holds manifests; export them in a plain object'],
    ['maker.ts', 'custom resource; functions are not called: export what make returns'],
    ['throws-text.ts', 'throws-text.ts: throws text'],
    ['gone.ts', 'gone.ts does not exist'],
    ['plain.yaml', 'plain.yaml is not a module; k8sop-manifests import '],
    ['.', ' is a directory; name the modules in it'],
    ['empty.ts', 'exports no builder, bundle, manifest or custom resource (it exports nothing)'],
    ['failing.ts', 'failing.ts export later  TYPE  is a promise that failed: no database'],
    ['half.ts', 'half.ts export half  TYPE  has apiVersion and kind but no metadata'],
    ['mixed.ts', 'mixed.ts export mixed[1]  TYPE  is not a builder, bundle or manifest'],
    ['strange.ts', 'TYPE  must be a builder, a bundle, or an object with apiVersion, kind and metadata'],
  ])('rejects %s, naming it: %s', async (name, message) => {
    const { code, out, err } = await run(file(name));
    expect([code, out]).toEqual([1, '']);
    expect(err).toContain(message);
  });

  it.each(['default.ts', 'plain.json', 'list.ts'])('accepts the manifest of %s', async (name) => {
    const { code, out } = await run(file(name));
    expect(code).toBe(0);
    expect(out).toContain('name: cfg');
  });

  it.each([
    { name: 'resource.ts', kinds: ['CustomResourceDefinition'] },
    { name: 'custom.ts', kinds: ['CustomResourceDefinition', 'ConfigMap'] },
    { name: 'operator.ts', kinds: ['CustomResourceDefinition'] },
  ])('prints the CRD of an exported custom resource once: $name', async ({ name, kinds }) => {
    const { code, out, err } = await run(file(name));
    expect([code, err]).toEqual([0, '']);
    expect(out.match(/^kind: .*/gm)).toEqual(kinds.map((kind) => `kind: ${kind}`));
  });

  it('prints the deployment manifests of a lone operator, exported or started', async () => {
    expect(await run(file('alone.ts'))).toMatchObject({ code: 0, out: expect.stringContaining('name: deployed') });
    expect(await run(file('starts.ts'))).toMatchObject({ code: 0, out: expect.stringContaining('name: started') });
  });

  it('reports why it cannot write', async () => {
    const { code, err } = await run(file('stack.ts'), '--out', file('stack.ts'));
    expect(code).toBe(1);
    expect(err).toContain('stack.ts');
  });

  it('prints its usage for --help', async () => {
    expect(await run('--help')).toMatchObject({ code: 0, out: expect.stringContaining('--out DIR') as string });
  });
});
