/** How `k8sop.config.ts`, a target and the flags combine, and which cluster they select. */
import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join, resolve } from 'node:path';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { parseAllDocuments } from 'yaml';
import { timeoutOf } from '../src/commands/command.ts';
import { readDeployArguments } from '../src/commands/installation/deploy/deploy-arguments.ts';
import { literalVariables } from '../src/commands/manifest-options.ts';
import { runCommand } from '../src/commands/run-command.ts';
import { openCluster, resolveSettings } from '../src/commands/settings.ts';
import { checkout } from './empty-project.ts';

const config = {
  operator: join(checkout, 'apps/ha-webapp-operator/src/operator.ts'),
  image: 'registry.example.com/shop',
  openshift: true,
  env: { LOG: 'info', REGION: 'eu' },
  resources: { limits: { memory: '1Gi' } },
  imagePullSecrets: [{ name: 'all' }],
  targets: {
    staging: { context: 'staging', namespace: 'test' },
    production: {
      context: 'prod',
      replicas: 5,
      env: [{ name: 'LOG', valueFrom: { configMapKeyRef: { name: 'tuning', key: 'log' } } }],
      resources: { requests: { cpu: '1' } },
      imagePullSecrets: [{ name: 'prod' }],
      serviceAccountAnnotations: { 'example.com/role': 'shop' },
    },
  },
};
let root = '';
let kubeconfig = '';

beforeAll(async () => {
  root = await mkdtemp(join(tmpdir(), 'k8sop-settings-'));
  kubeconfig = join(root, 'kubeconfig');
  const names = ['prod', 'staging', 'local'];
  const clusters = names.map((name, index) => ({ name, cluster: { server: `https://127.0.0.1:${index + 1}` } }));
  const contexts = names.map((name) => ({ name, context: { cluster: name } }));
  await writeFile(kubeconfig, JSON.stringify({ clusters, contexts, 'current-context': 'prod' }));
});
afterAll(() => rm(root, { recursive: true }));

/** Writes a package with this configuration, and returns the path of a module in it. */
async function project(exported: unknown = config, parent = root): Promise<string> {
  const folder = await mkdtemp(join(parent, 'project-'));
  await mkdir(join(folder, 'src'));
  await writeFile(join(folder, 'package.json'), '{"type":"module"}');
  const source = typeof exported === 'string' ? exported : `export default ${JSON.stringify(exported)};`;
  await writeFile(join(folder, 'k8sop.config.mjs'), source);
  return join(folder, 'src/operator.ts');
}

async function runIn(module: string, ...args: string[]): Promise<{ code: number; out: string; err: string }> {
  using _ = vi.spyOn(process, 'cwd').mockReturnValue(dirname(module));
  let [out, err] = ['', ''];
  const code = await runCommand(args, { out: (text) => void (out += text), err: (text) => void (err += text) });
  return { code, out, err };
}

describe('the settings', () => {
  it('merge the objects and variables of a target, and replace lists', async () => {
    const { manifests, context } = await resolveSettings({ target: 'production' }, [await project()]);
    expect(context).toBe('prod');
    expect(manifests).toMatchObject({
      replicas: 5,
      resources: { limits: { memory: '1Gi' }, requests: { cpu: '1' } },
      imagePullSecrets: [{ name: 'prod' }],
    });
    expect(manifests.env).toEqual([...config.targets.production.env, { name: 'REGION', value: 'eu' }]);
  });

  it('prefer a flag to the file, and keep what no flag names', async () => {
    const flags = ['--target=production', '--replicas=7', '--env=LOG=debug', '--image=shop:2'];
    const { manifests } = await readDeployArguments([await project(), ...flags]);
    expect(manifests).toMatchObject({ replicas: 7, image: 'shop:2', openshift: true });
    expect(literalVariables(manifests.env)).toEqual({ LOG: 'debug', REGION: 'eu' });
  });

  it('put a variable after those that it refers to', async () => {
    const targets = { prod: { env: { HOST: 'db', URL: '$(USER)@$(HOST)', USER: 'shop' } } };
    const module = await project({ env: { USER: 'dev', URL: 'local', LINK: '$(URL)' }, targets });
    const { manifests } = await resolveSettings({ target: 'prod' }, [module]);
    expect(Object.keys(literalVariables(manifests.env))).toEqual(['USER', 'HOST', 'URL', 'LINK']);
  });

  it('name the platform, unless --platform does', async () => {
    const module = await project({ image: 'shop', platform: 'linux/arm64', targets: { old: { platform: 'arm' } } });
    expect((await readDeployArguments([module])).build?.platform).toBe('linux/arm64');
    expect((await readDeployArguments([module, '--platform=linux/amd64'])).build?.platform).toBe('linux/amd64');
    await expect(readDeployArguments([module, '--target=old'])).rejects.toThrow('config.mjs: platform arm must be');
  });

  it.each([
    [['k8sop.config.cjs'], /^read$/],
    [['k8sop.config.cjs', 'k8sop.config.cjs.orig', 'src/k8sop.config.test.ts'], /^read$/],
    [['k8sop.config.yaml'], /config.yaml is not a configuration that k8sop can read/],
    [['k8sop.config.prod.ts'], /config.prod.ts is not a configuration/],
  ])('in %j are read or rejected', async (files, outcome) => {
    const module = await project();
    await rm(join(module, '../../k8sop.config.mjs'));
    for (const file of files) await writeFile(join(module, '../..', file), 'module.exports = { name: "read" };');
    expect(await resolveSettings({}, [module]).then(({ manifests }) => manifests.name, String)).toMatch(outcome);
  });

  it.each(['k8sop.config.cjs', 'k8sop.config.json', 'src/k8sop.config.cjs'])(
    'come from k8sop.config.mjs, with a warning about %s',
    async (other) => {
      const module = await project({ name: 'read' });
      await writeFile(join(module, '../..', other), 'module.exports = { name: "other" };');
      const { manifests, warnings } = await resolveSettings({}, [module]);
      expect(manifests.name).toBe('read');
      expect(warnings).toEqual([
        expect.stringMatching(`${other} is not read as a configuration, because .*config.mjs has precedence`),
      ]);
    },
  );

  it('resolve paths from the folder of the file', async () => {
    const module = await project({ operator: 'src/operator.ts', containerfile: '../Containerfile' });
    using _ = vi.spyOn(process, 'cwd').mockReturnValue(dirname(module));
    const { file = '', containerfile = '' } = await resolveSettings({}, []);
    expect([resolve(file), resolve(containerfile)]).toEqual([module, join(root, 'Containerfile')]);
  });

  it('of a workspace apply only to the package whose module they name', async () => {
    const workspace = dirname(dirname(await project({ operator: 'a/operator.ts', name: 'a' })));
    for (const name of ['a', 'b']) {
      await mkdir(join(workspace, name));
      await writeFile(join(workspace, name, 'package.json'), '{}');
    }
    using _ = vi.spyOn(process, 'cwd').mockReturnValue(workspace);
    expect((await resolveSettings({}, ['a/operator.ts'])).manifests.name).toBe('a');
    expect((await resolveSettings({}, ['b/operator.ts'])).manifests.name).toBeUndefined();
  });

  it.each(['a$b', 'a$$b', '$$$', '$$(POD_NAME)'])('give the pods and the module --env A=%s as typed', async (value) => {
    const { manifests, warnings } = await resolveSettings({ env: [`A=${value}`] }, [await project({})]);
    expect(manifests.env).toEqual([{ name: 'A', value: value.replace(/\$\$+/, (run) => run + run) }]);
    expect({ variables: literalVariables(manifests.env), warnings }).toEqual({ variables: { A: value }, warnings: [] });
  });

  it('give no advice about Raft for a Secret volume of their own', async () => {
    const extraVolumes = [{ name: 'keys', secret: { secretName: 'keys' } }];
    expect((await runIn(await project({ ...config, extraVolumes }), 'manifests')).err).not.toContain('Secret keys');
  });

  it('keep a reference in --env, and warn of it', async () => {
    const { out, err } = await runIn(await project(), 'manifests', '--env', 'ID=$(POD_NAME)');
    expect(out).toMatch(/value: "?\$\(POD_NAME\)/);
    expect(err).toContain('warning: --env ID: the kubelet replaces $(NAME)');
  });
});

describe('the cluster', () => {
  const clusterOf = async (values: Parameters<typeof resolveSettings>[0]): Promise<string | undefined> =>
    (await openCluster(await resolveSettings({ kubeconfig, ...values }, [await project()]))).clusterName;

  it("is the target's, whatever the current context is", async () => {
    expect(await clusterOf({ target: 'staging' })).toBe('staging');
  });

  it('is not that of the pod in which the command runs', async () => {
    await mkdir(join(root, '.kube'));
    await writeFile(join(root, '.kube/config'), '{"clusters":[],"contexts":[]}');
    for (const [name, value] of Object.entries({ KUBECONFIG: '', HOME: root, KUBERNETES_SERVICE_HOST: '127.0.0.1' }))
      vi.stubEnv(name, value);
    await expect(openCluster({ kubeconfig: undefined, context: 'prod' })).rejects.toThrow(/context.*prod/);
  });

  it.each([{}, { context: 'prod' }])(
    "is not opened with %j, which would overwrite a target's installation",
    async (values) => {
      await expect(clusterOf(values)).rejects.toMatchObject({
        code: 'CONTEXT_MISMATCH',
        message: expect.stringContaining('pass --target production'),
      });
    },
  );

  it.each(['local', 'staging'])('is %s without a target, where no target has the same namespace', async (context) => {
    expect(await clusterOf({ context })).toBe(context);
  });
});

describe('the commands', () => {
  it('k8sop manifests needs no argument but the target', async () => {
    const { out } = await runIn(await project(), 'manifests', '--target', 'production');
    const objects = parseAllDocuments(out).map((document) => document.toJS());
    expect(objects.find(({ kind }) => kind === 'StatefulSet').spec.replicas).toBe(5);
    expect(objects.find(({ kind }) => kind === 'ServiceAccount').metadata.annotations).toMatchObject({
      'example.com/role': 'shop',
    });
  });

  it.each(['deploy', 'manifests', 'plan', 'migrate'])(
    "k8sop %s rejects a context that is not the target's",
    async (command) => {
      expect(await runIn(await project(), command, '--target', 'staging', '--context', 'prod')).toEqual({
        code: 1,
        out: '',
        err: `k8sop ${command}: --context prod differs from the context of the target staging, staging; leave it out [CONTEXT_MISMATCH]\n`,
      });
    },
  );

  it.each([
    [{ replica: 3 }, 'replica is not a setting; did you mean replicas? [CONFIG_INVALID]'],
    [{ targets: { a: { contxt: 'a' } } }, 'targets.a.contxt is not a setting; did you mean context?'],
    [{ targets: { a: { targets: {} } } }, 'targets.a.targets is not a setting; use one of operator, '],
    [{ targets: ['a'] }, 'targets must be an object'],
    [{ targets: { a: 'a' } }, 'targets.a must be an object'],
    [{ replicas: '3' }, 'replicas must be a number'],
    [{ context: '' }, 'context must be a string that is not empty'],
    [{ envFrom: ['secret/keys'] }, 'envFrom must be a list of objects'],
    ['export default { env: { TOKEN: process.env.NEVER_SET } };', 'env.TOKEN must be a string, and is undefined'],
    [
      'export default { env: [{ name: "TOKEN", value: process.env.NEVER_SET }] };',
      'env.TOKEN must be a string, and is undefined',
    ],
    ['export default { targets: { a: { context: process.env.NEVER_SET } } };', 'targets.a.context must be a string'],
    ['export const config = {};', 'it exports no settings; write export default defineConfig'],
    ['export default Promise.resolve({});', 'its default export is a promise; write export default await'],
    ['export default () => ({});', 'its default export is a function'],
    ['export default { targets: { a: Promise.resolve({}) } };', 'targets.a must be an object'],
    ['export default { env: new Map() };', 'env must be an object'],
    ['throw new Error("no VERSION");', 'no VERSION [CONFIG_INVALID]'],
    [{}, 'or set operator in ../k8sop.config.mjs'],
  ])('reject the configuration %j', async (exported, message) => {
    expect((await runIn(await project(exported), 'manifests')).err).toContain(message);
  });

  it.each([
    ['prod', 'has no target prod; did you mean production?'],
    ['stagign', 'did you mean staging?'],
    ['constructor', 'use one of staging, production'],
  ])('reject the target %s', async (target, message) => {
    expect(await runIn(await project(), 'deploy', '--target', target)).toMatchObject({
      code: 2,
      err: expect.stringContaining(message),
    });
  });

  it.each([
    ['90', 90_000],
    ['90s', 90_000],
    ['2m', 120_000],
  ])('accept --timeout %s', (value, ms) => {
    expect(timeoutOf(value)).toBe(ms);
  });
});
