/** The packed package `k8sop` in an empty project: what a user gets from `npm install ./k8sop-X.tgz`. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { existsSync, readdirSync } from 'node:fs';
import { cp, readdir, readFile } from 'node:fs/promises';
import { dirname, join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { TcpProxy } from '../../../runtime/test/tcp-proxy.ts';
import { checkout, EmptyProject, mustRun, type Outcome, pnpm, run } from '../../cli/test/empty-project.ts';
import { deadLinksOf, deadLinksOfPackage } from './dead-links.ts';
import { compile, copyExample, fromHere, onlyVitestMissing } from './new-operator.ts';
import { readWithOidc } from './oidc-kubeconfig.ts';
import { emitLibrary, libraryOfEveryType } from './user-declarations.ts';

let project: EmptyProject;
/** Name of the packed file, in the project's folder. */
let packed = '';

interface Manifest {
  readonly dependencies: Readonly<Record<string, string>>;
}

beforeAll(async () => {
  project = await EmptyProject.create();
  [packed = ''] = await project.pack();
  await pnpm(project.folder, 'add', '--prefer-offline', `./${packed}`); // fails on any build script that it would have to prompt for
  await copyExample(project);
}, 300_000);

afterAll(() => project[Symbol.asyncDispose]());

const passed = { code: 0, stderr: '' };

describe('the installed package k8sop', () => {
  it('runs an operator and its test', async () => {
    expect(await project.run(process.execPath, 'check.ts')).toEqual({ ...passed, stdout: '' });
  });

  it('has each file that its pages link, and each page that its messages and docstrings cite', () => {
    expect(deadLinksOfPackage(project.folder, 'k8sop')).toEqual([]);
  });

  it('lists its bundled libraries', async () => {
    const list = await readFile(join(project.folder, 'node_modules/k8sop/dist/bundled.cdx.json'), 'utf8');
    expect(list).toContain('pkg:npm/undici@');
  });

  it('has the notices of embedded code, and raft.proto', async () => {
    const read = (file: string): Promise<string> =>
      readFile(join(project.folder, 'node_modules/k8sop/dist', file), 'utf8');
    expect(await read('THIRD-PARTY-LICENSES')).toContain('The LevelDB Authors');
    expect(await read('raft.proto')).toContain('service RaftService');
  });

  it('names its TypeScript sources in a stack trace only with --enable-source-maps', async () => {
    const script = `import { Deployment } from 'k8sop/builders';
      new Deployment('Not a name').toJSON();`;
    const frame = /node_modules\/k8sop\/packages\/builders\/src\/.*\.ts:\d+/;
    expect((await project.module(script, '--enable-source-maps')).stderr).toMatch(frame);
    expect((await project.module(script)).stderr).not.toMatch(frame);
  });

  it('has one copy of each class, whichever entry it comes from, and for require too', async () => {
    const script = `import { createRequire } from 'node:module';
      import { Operator, RaftConfig, StatusError } from 'k8sop';
      import * as operator from 'k8sop/operator';
      import * as runtime from 'k8sop/runtime';
      import { Container } from 'k8sop/builders';
      import { startApiServer } from 'k8sop/apiserver';
      const required = createRequire(import.meta.url)('k8sop');
      console.log(operator.Operator === Operator, runtime.StatusError === StatusError, required.RaftConfig === RaftConfig);`;
    expect(await project.module(script)).toEqual({ ...passed, stdout: 'true true true\n' });
  });

  it('serves webhooks, whose certificate library it loads on demand', async () => {
    const script = `import { customResource, Operator, Type } from 'k8sop';
      import { testOperator } from 'k8sop/testing';
      const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}) });
      const operator = Operator.for(Site).defaults(() => ({ metadata: { labels: { by: 'webhook' } } }));
      const t = await testOperator(operator.reconcile(async () => {}));
      console.log((await t.apply(Site.builder('shop').spec({}))).metadata.labels.by);
      await t[Symbol.asyncDispose]();`;
    expect(await project.module(script)).toEqual({ ...passed, stdout: 'webhook\n' });
  });

  it('k8sop-manifests import prints code whose imports resolve in this project', async () => {
    await project.write('web.yaml', 'apiVersion: v1\nkind: Namespace\nmetadata: { name: web }\n');
    const { stdout } = await project.run('node_modules/.bin/k8sop-manifests', 'import', 'web.yaml');
    expect(await project.module(`${stdout}; console.log(webNamespace.toJSON().kind);`)).toEqual({
      ...passed,
      stdout: 'Namespace\n',
    });
  });

  it('accepts a kubeconfig with an auth-provider', async () => {
    expect(await readWithOidc(project, 'k8sop')).toEqual({ ...passed, stdout: 'default\n' });
  });

  it('stores the Raft log on disk', async () => {
    const script = `import { openLevelLogStore } from 'k8sop/raft-level';
      await using store = await openLevelLogStore({ directory: 'data' });
      console.log('open');`;
    expect(await project.module(script.replace('await using', 'const'))).toEqual({ ...passed, stdout: 'open\n' });
  });

  it.each([
    { compiler: 'typescript-7', module: 'nodenext', moduleResolution: 'nodenext', skipLibCheck: false },
    { compiler: 'typescript-7', module: 'esnext', moduleResolution: 'bundler', skipLibCheck: false },
    { compiler: 'typescript-5.7', module: 'nodenext', moduleResolution: 'nodenext', skipLibCheck: true },
  ])('has types for $compiler with $moduleResolution resolution', async ({ compiler, ...resolution }) => {
    const compilerOptions = {
      ...resolution,
      target: 'esnext',
      strict: true,
      noEmit: true,
      allowImportingTsExtensions: true,
    };
    await project.write('tsconfig.json', JSON.stringify({ compilerOptions, files: ['check.ts'] }));
    const tsc = join(dirname(fromHere.resolve(`${compiler}/package.json`)), 'bin/tsc');
    expect(await project.run(process.execPath, tsc, '--pretty', 'false')).toEqual({ ...passed, stdout: '' });
  });

  it("lets a user's declarations name a kind, a manifest and an operator by public entries only", async () => {
    const source = `import { Conditions, type Context, customResource, Operator, PodTemplate, Type } from 'k8sop';
      import { Container, Deployment } from 'k8sop/builders';
      export const spec = Type.Object({ template: PodTemplate() });
      export const status = Type.Object({ conditions: Type.Optional(Conditions()) });
      export const Shop = customResource({ group: 'example.com', version: 'v1', kind: 'Shop', spec, status });
      export const crd = Shop.crd();
      export const builder = new Deployment('web').container(new Container('app', 'web:1'));
      export const manifest = builder.toJSON();
      export const read = (ctx: Context<typeof Shop>) => ctx.get(Deployment, ctx.name);
      export const operator = Operator.for(Shop).reconcile(async () => {});`;
    const { emitted, errors } = await emitLibrary(project, source);
    expect(errors).toBe('');
    expect(emitted).toContain('V1Condition');
    expect(emitted.match(/k8sop\/internal[^"]*"\)\.\w+/g)).toBeNull();
  });

  it("lets a user's declarations name every type of the package", async () => {
    await pnpm(project.folder, 'add', '--prefer-offline', 'typebox@^1.4.0', '@prometheus-io/client@^0.16'); // a few types come from these packages
    const { emitted, errors } = await emitLibrary(project, await libraryOfEveryType(project, ['k8sop']));
    expect(errors).toBe('');
    expect(emitted).toContain('import("k8sop/builders/k8s/apps/v1").V1Deployment');
  });

  it("runs in a user's bundle, except for Raft leader election, whose error names the fix", async () => {
    await project.write(
      'bundled.ts',
      `import './check.ts';
      import { writeFile } from 'node:fs/promises';
      import { RaftConfig } from 'k8sop';
      import { startApiServer } from 'k8sop/apiserver';
      import { operator } from './operator.ts';
      console.log('passed');
      const api = await startApiServer();
      await writeFile('kubeconfig', api.kubeconfig());
      const election = new RaftConfig('alone').nodeId(0).peers({ 0: '127.0.0.1:1' });
      const elected = operator.withLeaderElection(election).probes(false);
      await elected.run({ kubeconfig: 'kubeconfig' }).catch((error: unknown) => console.log(String(error)));
      process.exit();`,
    );
    const esbuild = join(dirname(fromHere.resolve('esbuild/package.json')), 'bin/esbuild');
    const options = [
      '--bundle',
      '--platform=node',
      '--format=esm',
      '--target=node22',
      '--outfile=out/bundled.mjs',
      '--log-level=error',
    ];
    expect(await project.run(process.execPath, esbuild, 'bundled.ts', ...options)).toEqual({ ...passed, stdout: '' });
    const { stdout } = await project.run(process.execPath, 'out/bundled.mjs');
    expect(stdout).toMatch(/^passed$/m);
    expect(stdout).toContain('leave k8sop out of the bundle');
  });

  describe('k8sop new my-operator --ha', () => {
    const folder = (): string => join(project.folder, 'my-operator');

    // The new project resolves the packages that this project has installed.
    beforeAll(async () => {
      await mustRun(project.folder, 'node_modules/.bin/k8sop', 'new', 'my-operator', '--ha');
    });

    // `separate-packages.e2e.test.ts` takes such a project through its steps.
    it('writes an operator that compiles', async () => {
      expect(await compile(folder())).toEqual(onlyVitestMissing);
    });

    it('prints manifests that wait for no Secret', async () => {
      const { stdout, stderr } = await run(folder(), 'npm', 'run', '--silent', 'manifests', '--', '--image', 'x:1');
      expect({ stdout, stderr }).toEqual({ stdout: expect.stringContaining('K8SOP_RAFT_TLS_SECRET'), stderr: '' });
    });

    it('installs the package as this project does, and copies the packed file', async () => {
      const { dependencies } = JSON.parse(await readFile(join(folder(), 'package.json'), 'utf8')) as Manifest;
      expect(dependencies).toEqual({ k8sop: expect.stringMatching(/^file:k8sop-.*\.tgz$/) });
      expect(await readdir(folder())).toContain(dependencies.k8sop?.slice('file:'.length));
    });

    it('packs the installed package again if no project declares it, instead of naming a registry', async () => {
      await using global = await EmptyProject.create();
      const installed = join(global.folder, 'node_modules/k8sop');
      await cp(join(project.folder, 'node_modules/k8sop'), installed, { recursive: true, dereference: true });
      await mustRun(global.folder, process.execPath, join(installed, 'dist/bin/k8sop.js'), 'new', 'a');
      const { dependencies } = JSON.parse(await readFile(join(global.folder, 'a/package.json'), 'utf8')) as Manifest;
      expect(dependencies).toEqual({ k8sop: `file:${packed}` });
      expect(await mustRun(global.folder, 'tar', 'tzf', `a/${packed}`)).toContain('package/dist/bin/k8sop.js');
    });

    it('prints one sentence for `npm start` without a kubeconfig', async () => {
      const unset = ['-u', 'KUBECONFIG', '-u', 'KUBERNETES_SERVICE_HOST', `HOME=${folder()}`];
      const { code, stderr } = await run(folder(), 'env', ...unset, 'npm', 'start', '--silent');
      expect({ code, stderr }).toEqual({
        code: 1,
        stderr: expect.stringMatching(/^[^\n]*kubeconfig[^\n]*"npm run dev"\n$/),
      });
    });

    it('leaves nothing behind when npm is killed, as by a script that started `npm run dev` in the background', async () => {
      const npm = spawn('npm', ['run', 'dev'], { cwd: folder(), stdio: ['ignore', 'pipe', 'ignore'] });
      let output = '';
      npm.stdout.on('data', (chunk) => void (output += String(chunk)));
      await expect.poll(() => output, { timeout: 30_000 }).toMatch(/controller leads/);
      npm.kill('SIGTERM');
      await once(npm.stdout, 'close'); // when the last process that writes to it has exited
      expect(existsSync(dirname(`${output.match(/(?<=KUBECONFIG=).*/)?.[0]}`))).toBe(false);
    });
  });

  const testedElsewhere = ['webapp-operator', 'postgres-operator']; // the default, and one that npm run test:release -- starts has
  const samples = readdirSync(join(checkout, 'apps')).filter((sample) => !testedElsewhere.includes(sample));

  /** The output of `npm test` in a new project, which must install and compile. */
  async function testOfNewProject(flags: readonly string[], ...testFlags: readonly string[]): Promise<string> {
    await using outside = await EmptyProject.create();
    const folder = join(outside.folder, 'mine');
    await mustRun(project.folder, 'node_modules/.bin/k8sop', 'new', folder, ...flags);
    expect(await readFile(join(folder, 'README.md'), 'utf8')).not.toMatch(/\.\.\/|apps\/|pnpm|\.tgz/);
    await pnpm(folder, 'install', '--prefer-offline'); // links instead of unpacking
    expect(deadLinksOf(join(folder, 'README.md'))).toEqual([]);
    await mustRun(folder, 'npm', 'run', 'typecheck');
    return await mustRun(folder, 'npm', 'test', '--', ...testFlags);
  }

  // The samples' tests run in `apps`, and `npm run test:release -- starts` repeats them in new projects.
  it.each(samples)(
    'k8sop new --sample %s writes a project that installs, compiles, passes its check and loads its tests',
    { timeout: 300_000 },
    async (sample) => {
      expect(await testOfNewProject(['--sample', sample], '--testNamePattern=^$')).toMatch(/Tests.*\d skipped/);
    },
  );

  it('k8sop new --crd writes a project that installs, compiles and passes its tests', {
    timeout: 300_000,
  }, async () => {
    expect(await testOfNewProject(['--crd', join(checkout, 'e2e/takeover/crd.yaml')])).toMatch(/Tests.*\d passed/);
  });

  describe('k8sop dev --once', () => {
    const thing = '{ apiVersion: example.com/v1, kind: Thing, metadata: { name: a }, spec: {} }';

    async function devOnce(handler: string, sample: string, ...options: string[]): Promise<Outcome> {
      await project.write('sample.yaml', sample);
      await project.write(
        'things.mjs',
        `import { Condition, Conditions, customResource, Operator, RequeueError, Type } from 'k8sop';
        import { Container, Job } from 'k8sop/builders';
        const status = Type.Object({ conditions: Type.Optional(Conditions()) });
        const Thing = customResource({ group: 'example.com', version: 'v1', kind: 'Thing', spec: Type.Object({}), status });
        let count = 0;
        export const operator = Operator.for(Thing).owns(Job).uses(Job, ['delete']).reconcile(async (ctx) => { ${handler} });`,
      );
      return project.run(
        'node_modules/.bin/k8sop',
        'dev',
        'things.mjs',
        '--once',
        '--samples',
        'sample.yaml',
        ...options,
      );
    }

    it.each([
      { when: 'there is no sample', sample: '' },
      { when: 'no sample is of its kind', sample: '{ apiVersion: v1, kind: ConfigMap, metadata: { name: a } }' },
    ])('exits with 0 without waiting if $when', async ({ sample }) => {
      const outcome = await devOnce('', sample, '--timeout', '9999');
      expect(outcome).toEqual({ ...passed, stdout: expect.stringContaining('has no sample to reconcile') });
    });

    it('waits for the replacement of a Job, and prints no stack trace for it', async () => {
      const handler = `const job = (image) => new Job('a').container(new Container('app', image));
        if (count++ === 0) await ctx.apply(job('one'));
        await ctx.apply(job('two'), { onImmutable: 'replace' });`;
      const { stdout, ...rest } = await devOnce(handler, thing);
      expect(rest).toEqual(passed);
      expect(stdout).toMatch(
        /default\/a waits: Job default\/a [^]*reconciled in \d+ ms, because .*\n {2}Job a +created[^]*└─ Job a/,
      );
      expect(stdout).not.toMatch(/^ +at /m);
    });

    it.each([
      { when: 'a reconcile fails', handler: "throw new Error('no')", sample: thing, error: 'a reconcile failed' },
      {
        when: 'a sample is stale',
        handler: '',
        sample: thing.replace('Thing', 'Old'),
        error: 'sample.yaml: Old a is skipped',
      },
    ])('exits with 1 if $when', async ({ handler, sample, error }) => {
      expect(await devOnce(handler, sample)).toMatchObject({ code: 1, stderr: expect.stringContaining(error) });
    });

    it.each([
      { when: 'stays not ready', handler: "await ctx.setCondition(Condition.ready(false, 'NoDatabase'))" },
      { when: 'keeps waiting', handler: "throw new RequeueError('NoDatabase', { after: '1h' })" },
    ])('exits with 1 after --timeout if a sample $when', async ({ handler }) => {
      const stderr = expect.stringMatching(/have not settled after 1 s: .*default\/a.*NoDatabase/) as string;
      expect(await devOnce(handler, thing, '--timeout', '1')).toMatchObject({ code: 1, stderr });
    });
  });

  it.each([
    { by: 'proxy-url', clusterFields: (url: string) => ({ 'proxy-url': url }), env: () => ({}), tunnels: true },
    { by: 'HTTPS_PROXY', clusterFields: () => ({}), env: (url: string) => ({ HTTPS_PROXY: url }), tunnels: true },
    {
      by: 'HTTPS_PROXY unless NO_PROXY matches',
      clusterFields: () => ({}),
      env: (url: string) => ({ HTTPS_PROXY: url, NO_PROXY: '0.0.0.0' }),
      tunnels: false,
    },
  ])(
    'reaches the API server by $by, however the program configures its own copy of undici',
    async ({ clusterFields, env, tunnels }) => {
      await using api = await startApiServer();
      await using proxy = await TcpProxy.tunnel();
      const host = `0.0.0.0:${new URL(api.url).port}`; // a loopback name would bypass the proxy
      const cluster = {
        server: `https://${host}`,
        'tls-server-name': 'localhost',
        'certificate-authority-data': Buffer.from(api.ca).toString('base64'),
        ...clusterFields(proxy.url),
      };
      const kubeconfig = {
        clusters: [{ name: 'c', cluster }],
        users: [{ name: 'u', user: { token: api.token() } }],
        contexts: [{ name: 'x', context: { cluster: 'c', user: 'u' } }],
        'current-context': 'x',
      };
      await project.write('proxied', JSON.stringify(kubeconfig));
      await cp(dirname(fromHere.resolve('undici/package.json')), join(project.folder, 'node_modules/undici'), {
        recursive: true,
      });
      const script = `import { Agent, setGlobalDispatcher } from 'undici';
        import { Operator } from 'k8sop';
        import { Namespace } from 'k8sop/builders';
        const silentLogger = { debug() {}, info() {}, warn() {}, error() {}, child: () => silentLogger };
        Object.assign(process.env, ${JSON.stringify({ KUBECONFIG: 'proxied', ...env(proxy.url) })});
        setGlobalDispatcher(new Agent({ connect: (_, done) => done(new Error('not by this copy')) }));
        const stop = new AbortController();
        const operator = Operator.for(Namespace).selector('', 'metadata.name=default').reconcile(async ({ name }) => {
          console.log(name);
          stop.abort();
        });
        const signal = AbortSignal.any([stop.signal, AbortSignal.timeout(20_000)]);
        await operator.logger(silentLogger).probes(false).run({ signal });`;
      expect(await project.module(script)).toEqual({ ...passed, stdout: 'default\n' });
      expect(proxy.targets.includes(host)).toBe(tunnels);
    },
  );

  it.each([
    ["Promise.reject(new Error('too late')); await new Promise((go) => setTimeout(go, 50));", 'stray.mjs:1: too late'],
    ['await new Promise(() => {});', 'stray.mjs: has a top-level await that never settles'],
    ['process.exit(0);', 'stray.mjs:1: calls process.exit() while it is loaded'],
  ])('rejects the module %s in one sentence', async (text, message) => {
    await project.write('stray.mjs', text);
    const outcome = await project.run('node_modules/.bin/k8sop', 'manifests', 'stray.mjs');
    expect(outcome).toEqual({ code: 1, stdout: '', stderr: `k8sop manifests: ${message} [MODULE_INVALID]\n` });
  });

  it('prints that Node is too old, and the command that supplies a newer one', async () => {
    await project.write(
      'old.mjs',
      "Object.defineProperty(process, 'versions', { value: { ...process.versions, node: '20.20.2' } });\n",
    );
    const { code, stdout, stderr } = await project.module("import 'k8sop';", '--import=./old.mjs');
    expect({ code, stdout }).toEqual({ code: 1, stdout: '' });
    expect(stderr).toMatch(/^k8sop needs Node >= 22\.19 .*\n {2}export PATH=.*npx --yes 'node-.*\n$/);
  });

  it.each(['k8sop', 'k8sop-apiserver', 'k8sop-manifests', 'k8sop-raft'])('installs the command %s', async (command) => {
    const { code, stdout } = await project.run(join('node_modules/.bin', command), '--help');
    expect({ code, stdout }).toEqual({ code: 0, stdout: expect.stringMatching(/^usage: k8sop/i) });
  });
});
