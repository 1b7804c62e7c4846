/** `k8sop-manifests check`, on the built packages and with each generation of TypeScript's API. */
import { globSync, mkdirSync, mkdtempSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it, onTestFinished } from 'vitest';
import { moduleCalls } from '../../cli/src/commands/module-calls.ts';
import { runManifests } from '../../../builders/src/bin/run-manifests.ts';

const root = join(import.meta.dirname, '../../../..');
const compilers = {
  '5.7': 'packages/builders/node_modules/typescript-5.7',
  '5.9': 'packages/builders/node_modules/typescript-5.9',
  '6.0': 'node_modules/typescript',
  '7.0': 'packages/builders/node_modules/typescript-7.0',
  '7.1': 'node_modules/typescript-7',
};
const compilerOptions = { target: 'esnext', lib: ['esnext'], module: 'nodenext', strict: true };
const referencing = JSON.stringify({ compilerOptions, include: ['main.ts'], references: [{ path: 'lib' }] });

const declarations = `import { customResource, LeaseElection, Manager, Operator, RaftConfig, Type } from '@k8sop/operator';
import { Annotations, Container, Deployment, Labels, PolicyRule, Secret, Selector } from '@k8sop/builders';
const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}) });
class Mutable { declare '~missing': never; verbs(): this { return this; } toJSON() { return {}; } }
declare const on: boolean, optional: Labels | undefined, either: Deployment | Secret, untyped: any, rules: PolicyRule[];
let rule = new PolicyRule(), labels = new Labels(), selector = new Selector(), operator = Operator.for(Site);`;
const wrong = [
  "rule.resourceNames(['a']);",
  'rule.coreApi().readOnly();',
  'if (on) rule.readOnly();',
  'on && rule.readOnly();',
  'on || (rule.readOnly());',
  'on ? rule.readOnly() : undefined;',
  'await rule.readOnly();',
  'rules.forEach((one) => on && one.readOnly());',
  "optional?.insert('a', 'b');",
  "either.label('a', 'b');",
  "selector.insert('a', 'b');",
  "new Annotations().insert('a', 'b');",
  "new Deployment('a').container(new Container('a', 'a:1'));",
  "Site.builder('a').spec({});",
  'function narrow<R extends PolicyRule>(one: R) { one.readOnly(); }',
  'class Own extends PolicyRule { narrow() { this.readOnly(); } }',
  'operator.owns(Secret);',
  "new Manager({ name: 'a' }).probes(false);",
  "new RaftConfig('a').serviceName('a');",
  "new LeaseElection('a').namespace('a');",
  "({ ...labels, a: 'b' });",
  '({ ...selector });',
  '({ ...rule });',
  '({ ...(on && labels) });',
  '({ ...(optional ?? {}) });',
  'Object.entries(labels);',
  'Object.keys(new Annotations());',
  'Object.values(optional ?? {});',
];
const correct = [
  'void rule.readOnly();',
  'rule = rule.readOnly();',
  'on && (rule = rule.readOnly());',
  'rule = on ? rule.readOnly() : rule;',
  'rule.toJSON();',
  'Object.entries(labels.toRecord());',
  'Object.freeze(labels);',
  'rules.pop();',
  'rules.forEach((one) => rules.push(one.readOnly()));',
  'const narrowed = rules.map((one) => one.readOnly());',
  'new Mutable().verbs();',
  'untyped.readOnly();',
  'undeclared.readOnly();',
  "new Set().add('k8sop');",
  "await import('@k8sop/builders');",
  "import '@k8sop/builders';",
  '({ ...labels.toJSON(), ...new Mutable(), ...untyped, ...(optional && optional.toRecord()) });',
];
/** A project whose configuration lists only `main.ts`. `packages` are paths in this repository. */
function project(packages: Record<string, string>, files: Record<string, string>): string {
  const folder = mkdtempSync(join(tmpdir(), 'k8sop-check-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  mkdirSync(join(folder, 'node_modules'));
  for (const [name, path] of Object.entries(packages))
    symlinkSync(join(root, path), join(folder, 'node_modules', name));
  const config = JSON.stringify({ compilerOptions, include: ['main.ts'] });
  const all = { 'package.json': '{ "type": "module" }', 'tsconfig.json': config, ...files };
  for (const [file, text] of Object.entries(all)) {
    mkdirSync(dirname(join(folder, file)), { recursive: true });
    writeFileSync(join(folder, file), text);
  }
  return folder;
}

async function check(...args: string[]): Promise<{ code: number; printed: string }> {
  let printed = '';
  const print = (text: string) => void (printed += text);
  const code = await runManifests(['check', ...args], { out: print, err: print });
  return { code, printed };
}

const exit = (code: number, text: string) => ({ code, printed: expect.stringContaining(text) });

describe.each(Object.entries(compilers))('with TypeScript %s', (_, typescript) => {
  it('reports exactly the discarded calls and spreads of an imported file, with their corrections', async () => {
    const lines = [...declarations.split('\n'), ...wrong, ...correct];
    const files = { 'main.ts': "import './rules.js';", 'rules.ts': lines.join('\n') };
    const { code, printed } = await check(
      project({ typescript, '@k8sop': 'packages/tools/k8sop/node_modules/@k8sop' }, files),
    );
    const reported = Array.from(printed.matchAll(/rules\.ts:(\d+): /g), ([, line]) => lines[Number(line) - 1]);
    expect(reported).toEqual(wrong);
    expect(printed).toContain('write rule = rule.resourceNames(…)');
    expect(printed).toContain('write ...labels.toRecord()');
    expect(code).toBe(1);
  });

  it('fails for a discarded Action.requeue() outside the tests', async () => {
    const discarded = ["Action.requeue('1m');", "on && Action.requeue('1m');", "await Action.requeue('1m');"];
    const used = ["void Action.requeue('1m');", "export const later = () => Action.requeue('1m');", 'queue.requeue();'];
    const head = "import { Action } from '@k8sop/operator'; declare const on: boolean, queue: { requeue(): void };";
    const lines = [head, ...discarded, ...used];
    const files = { 'main.ts': [...lines, "import './a.test.js';"].join('\n'), 'a.test.ts': lines.join('\n') };
    const { code, printed } = await check(
      project({ typescript, '@k8sop': 'packages/tools/k8sop/node_modules/@k8sop' }, files),
    );
    const reported = Array.from(printed.matchAll(/\.ts:(\d+): /g), ([, line]) => lines[Number(line) - 1]);
    expect({ code, reported }).toEqual({ code: 1, reported: discarded });
  });

  it('finds the calls of ctx with a literal kind, in a module and its imports', () => {
    const handler = `${declarations}
      import type { AnyKind, Context, HandlerContext, KubeObject } from '@k8sop/operator';
      import { Pod } from '@k8sop/builders/kinds';
      declare const ctx: HandlerContext<typeof Site>, anyOwner: Context, options: { owned: boolean };
      await ctx.apply(new Secret('a'), { owned: false });
      await anyOwner.apply(Site.manifest('a', { spec: {} }));
      await ctx.get(Pod, 'a', { from: 'live' });
      await ctx.list(Site);
      await ctx.delete(Secret, 'a', options);
      await ctx.prune(Secret, Deployment);
      const kinds = [Pod, Secret] as const;
      await ctx.prune(...kinds);
      await ctx.apply({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' } });
      await ctx.apply<KubeObject>({ apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' } });
      await ctx.apply<KubeObject>(new Secret('a'));
      await ctx.get(Secret as AnyKind, 'a');
      await ctx.list(on ? Secret : Deployment);
      await ctx.client.get(Secret, { namespace: 'a', name: 'b' });
      await ctx.applyAll([new Secret('a'), { apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' } }]);
      const mixed = ['a'].flatMap((name) => [new Secret(name), Site.manifest(name, { spec: {} })]);
      await ctx.applyAll(mixed, { pruneDespiteFailures: [Pod] });
      await ctx.applyAll<KubeObject[]>([{ apiVersion: 'v1', kind: 'Service', metadata: { name: 'a' } }]);`;
    const files = {
      'tsconfig.json': JSON.stringify({ compilerOptions }),
      'main.ts': "export * from './handler.js';",
      'handler.ts': handler,
      'unused.ts': handler,
    };
    const folder = project({ typescript, '@k8sop': 'packages/tools/k8sop/node_modules/@k8sop' }, files);
    const { ofContext: calls } = moduleCalls(join(folder, 'tsconfig.json'), join(folder, 'main.ts'));
    expect(
      calls.map(({ owner, method, apiVersion, kind, options }) => [owner, method, apiVersion, kind, options]),
    ).toEqual([
      ['Site', 'apply', 'v1', 'Secret', { owned: 'false' }],
      [undefined, 'apply', 'example.com/v1', 'Site', {}],
      ['Site', 'get', 'v1', 'Pod', { from: 'live' }],
      ['Site', 'list', 'example.com/v1', 'Site', {}],
      ['Site', 'delete', 'v1', 'Secret', undefined],
      ['Site', 'prune', 'v1', 'Secret', {}],
      ['Site', 'prune', 'apps/v1', 'Deployment', {}],
      ['Site', 'prune', 'v1', 'Pod', {}],
      ['Site', 'prune', 'v1', 'Secret', {}],
      ['Site', 'apply', 'v1', 'Service', {}],
      ['Site', 'apply', 'v1', 'Secret', {}],
      ['Site', 'apply', 'v1', 'Service', {}],
      ['Site', 'apply', 'v1', 'Secret', { pruneDespiteFailures: '[Pod]' }],
      ['Site', 'apply', 'example.com/v1', 'Site', { pruneDespiteFailures: '[Pod]' }],
      ['Site', 'prune', 'v1', 'Pod', { pruneDespiteFailures: '[Pod]' }],
    ]);
  });

  it('reads the sources of a referenced project that is not built', async () => {
    const files = {
      'tsconfig.json': referencing,
      'main.ts': "import { rule } from 'lib'; rule.narrow();",
      'lib/package.json': JSON.stringify({ name: 'lib', type: 'module', exports: './dist/index.js' }),
      'lib/tsconfig.json': JSON.stringify({
        compilerOptions: { ...compilerOptions, composite: true, rootDir: 'src', outDir: 'dist' },
      }),
      'lib/src/index.ts': "export declare const rule: { '~immutable': true; narrow(): typeof rule };",
    };
    const folder = project({ typescript }, files);
    symlinkSync('../lib', join(folder, 'node_modules/lib'));
    expect(await check(folder)).toEqual(exit(1, 'main.ts:1: .narrow() has no effect'));
  });

  it('fails if a referenced project does not exist', async () => {
    const folder = project({ typescript }, { 'tsconfig.json': referencing, 'main.ts': '' });
    expect(await check(folder)).toEqual(exit(1, 'cannot read the referenced project'));
  });

  it('fails for each unresolved import of k8sop, and for no other', async () => {
    const source =
      "import { a } from 'k8sop'; export * from '@k8sop/builders'; import('k8sop/testing'); import b from 'k8sop-b';";
    const { code, printed } = await check(project({ typescript }, { 'main.ts': source }));
    expect(printed.match(/(?<=cannot resolve ')[^']+/g)).toEqual(['k8sop', '@k8sop/builders', 'k8sop/testing']);
    expect(code).toBe(1);
  });

  it('fails if the configuration includes no file', async () => {
    expect(await check(project({ typescript }, {}))).toEqual(exit(1, 'includes no source file'));
  });
});

it.each([
  ['8.0.0', 0],
  ['7.2.0', 0],
  ['7.0.2', 1],
])('says that it checked nothing if TypeScript %s has an unknown API, and exits with %i', async (version, code) => {
  const files = {
    'node_modules/typescript/package.json': JSON.stringify({ name: 'typescript', version, exports: {} }),
  };
  expect(await check(project({}, files))).toEqual(exit(code, 'checked nothing'));
});

it.each([
  ['tsconfig.json', 'npm install --save-dev typescript'],
  ['absent.json', 'absent.json does not exist'],
  ['main.ts', "pass the project's tsconfig.json"],
])('fails for %s in a project without TypeScript: %s', async (file, message) => {
  expect(await check(join(project({}, { 'main.ts': '' }), file))).toEqual(exit(1, message));
});

it.each([[['--lint']], [['a', 'b']], [['--strict']]])('rejects the arguments %j', async (args) => {
  expect(await check(...args)).toEqual(exit(2, 'usage:'));
});

it.each(globSync('apps/*/tsconfig.json', { cwd: root }))('finds nothing in %s', async (config) => {
  expect(await check(join(root, config))).toEqual({ code: 0, printed: '' });
});
