/** The commands of `k8sop` that can run in the test's process; `installed.e2e.test.ts` covers the rest. */
import { execFileSync } from 'node:child_process';
import { mkdtemp, readdir, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { pathToFileURL } from 'node:url';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { runCommand } from '../src/commands/run-command.ts';
import { checkout } from './empty-project.ts';

const started = join(checkout, 'apps/ha-webapp-operator/src/main.ts'); // calls .run()
const exported = join(checkout, 'apps/ha-webapp-operator/src/operator.ts');
let folder = '';

beforeAll(async () => {
  folder = await mkdtemp(join(tmpdir(), 'commands-'));
  await writeFile(join(folder, 'throws.mjs'), '\nthrow new Error("no DATABASE_URL");');
  await writeFile(join(folder, 'empty.mjs'), 'export const count = 1;');
  await writeFile(join(folder, 'pod.yaml'), '{ apiVersion: v1, kind: Pod, metadata: { name: a } }');
  const operator = '{ run() {}, manifests() {} }';
  const two = `export const a = ${operator}; export const b = ${operator};`;
  await writeFile(join(folder, 'two.mjs'), two);
  const manager = `{ add() {}, run() {}, manifests: (options) => operator.manifests(options) }`;
  const imports = `import { operator } from ${JSON.stringify(pathToFileURL(exported).href)};`;
  await writeFile(join(folder, 'managed.mjs'), `${imports} ${two} export const manager = ${manager};`);
});
afterAll(() => rm(folder, { recursive: true }));

async function run(...args: string[]): Promise<{ code: number; out: string; err: string }> {
  let out = '';
  let err = '';
  const code = await runCommand(args, { out: (text) => void (out += text), err: (text) => void (err += text) });
  return { code, out, err };
}

describe('k8sop manifests', () => {
  it.each([started, exported])('prints what deploys the operator of %s, and does not start it', async (file) => {
    const { code, out, err } = await run(
      'manifests',
      file,
      '--image',
      'shop:1',
      '--namespace',
      'team',
      '--cert-manager',
    );
    expect({ code, err }).toEqual({ code: 0, err: '' });
    expect(out.match(/(?<=^kind: ).*/gm)).toContain('StatefulSet');
    expect(out).toContain('image: shop:1');
    expect(out).toContain('*.webapp-operator-raft.team.svc.cluster.local');
    expect(out).not.toContain('kind: Namespace');
  });

  it('passes variables, the cluster domain and monitoring labels to the manifests', async () => {
    const pod = [
      '--env',
      'URL=https://a/?b=c',
      '--env',
      'EMPTY=',
      '--env-from',
      'secret/keys',
      '--env-from',
      'configmap/tuning',
      '--image-pull-secret=registry',
    ];
    const cluster = ['--cert-manager', '--cluster-domain', 'corp.example', '--monitoring-label', 'release=prometheus'];
    const out = (await run('manifests', exported, ...pod, ...cluster)).out.replaceAll(/\s+/g, ' ').replaceAll('"', '');
    expect(out).toContain('- name: URL value: https://a/?b=c - name: EMPTY value: ');
    expect(out).toContain('imagePullSecrets: - name: registry');
    expect(out).toContain('envFrom: - secretRef: name: keys - configMapRef: name: tuning');
    expect(out).toContain('*.webapp-operator-raft.webapp-operator.svc.corp.example');
    expect(out.match(/release: prometheus/g)).toHaveLength(2);
  });

  it('warns about the default image and the Secret that the pods wait for', async () => {
    const { err } = await run('manifests', join(import.meta.dirname, 'fixtures/own-certificates.ts'));
    expect(err).toContain('the pods run webapp-operator:latest; --image names yours');
    expect(err).toContain('the pods wait for the Secret webapp-operator-tls');
  });

  it('warns on stderr that the role of an operator without .owns() allows no children, and exits with 0', async () => {
    const file = join(import.meta.dirname, 'fixtures/untyped-operator.mjs');
    expect(await run('manifests', file, '--image', 'a:1')).toEqual({
      code: 0,
      out: expect.not.stringContaining('no children'),
      err: expect.stringMatching(
        /^k8sop manifests: warning: the role allows no children.*K8SOP_NO_CHILDREN in env of k8sop\.config\.ts\n$/,
      ),
    });
  });

  it('warns if the sources apply a kind that the operator does not declare', async () => {
    const file = join(import.meta.dirname, 'fixtures/forgetful-operator.ts');
    expect(await run('manifests', file, '--image', 'a:1')).toEqual({
      code: 0,
      out: expect.stringContaining('kind: Deployment'),
      err: expect.stringMatching(
        /operator\.ts:10: ctx\.apply of a Service: the operator of Site needs \.owns\(Service\)\n.*:11: ctx\.applyAll of a ConfigMap: .* needs \.owns\({ kind: ConfigMap, deletable: true }\)\n  If a call/,
      ),
    });
  });

  it('fails with the line to add if an operator that declares no writes applies a child', async () => {
    const file = join(import.meta.dirname, 'fixtures/quick-start-operator.ts');
    expect(await run('manifests', file, '--image', 'a:1')).toEqual({
      code: 1,
      out: '',
      err: expect.stringContaining('operator.ts:8: ctx.apply of a Service: the operator of Site needs .owns(Service)'),
    });
  });

  it('writes one file per object', async () => {
    const directory = join(folder, 'out');
    const { code, out } = await run('manifests', exported, '--image', 'a:1', '--out', directory);
    expect(code).toBe(0);
    expect(out.trim().split('\n').sort()).toEqual((await readdir(directory)).map((name) => join(directory, name)));
  });

  it('deploys the manager if the module also exports its operators', async () => {
    expect(await run('manifests', join(folder, 'managed.mjs'))).toEqual(await run('manifests', exported));
  });

  it('writes a Helm chart, and keeps values.yaml when it writes the chart again', async () => {
    const directory = join(folder, 'chart');
    const values = join(directory, 'values.yaml');
    expect(await run('manifests', exported, '--image', 'shop:1', '--helm', directory)).toMatchObject({ code: 0 });
    await writeFile(values, 'replicas: 5\n');
    expect(await run('manifests', exported, '--image', 'shop:2', '--helm', directory)).toMatchObject({ code: 0 });
    expect(await readFile(values, 'utf8')).toBe('replicas: 5\n');
    const template = await readFile(join(directory, 'templates/operator.yaml'), 'utf8');
    expect(template).toContain('default "2" $tag');
    expect(template).toContain('namespace: {{ quote .Release.Namespace }}');
    expect(template).not.toContain('k8sop-');
  });

  it.each([
    [[], 2, 'name the FILE of the operator, such as src/operator.ts; see k8sop manifests --help'],
    [['a.ts', 'b.ts'], 2, 'b.ts: one is enough'],
    [['a.ts', '--wrong'], 2, "Unknown option '--wrong'; see"],
    [['a.ts', '--replicas', 'two'], 2, '--replicas two must be a number of at least 1'],
    [['a.ts', '--env', 'hunter2'], 2, '--env number 1 must be NAME=VALUE, as in --env LOG_FORMAT=json'],
    [['a.ts', '--env-from', 'keys'], 2, '--env-from keys must be secret/NAME or configmap/NAME'],
    [['a.ts', '--out', 'a', '--helm', 'b'], 2, '--out and --helm exclude each other'],
    [['a.ts', '--out', exported], 2, 'is a file; name a directory'],
    [['a.ts', '--image', ''], 2, '--image needs a value; leave it out for the default'],
    [[exported, '--image', 'a b'], 1, 'image "a b" must not contain whitespace'],
    [[exported, '--namespace', 'My Team'], 1, 'k8sop manifests: namespace "My Team" must have at most 63 of a-z, 0-9'],
    [['FOLDER/gone.ts'], 1, 'gone.ts does not exist'],
    [['FOLDER/throws.mjs'], 1, 'no DATABASE_URL'],
    [['FOLDER/empty.mjs'], 1, 'exports no operator (it exports count); add export const operator = Operator.for(…)'],
    [['FOLDER/two.mjs'], 1, 'has 2 operators (a, b); export one Manager that runs them all'],
  ])('rejects %j in one sentence', async (args, code, message) => {
    const result = await run('manifests', ...args.map((arg) => arg.replace('FOLDER', folder)));
    expect(result).toMatchObject({
      code,
      out: '',
      err: expect.stringMatching(/^k8sop manifests: [^\n]*\n$/) as string,
    });
    expect(result.err).toContain(message);
  });
});

it.each([
  [['new', 'FOLDER/out'], 2, ' exists; choose another name, or remove it'],
  [['new', 'FOLDER/My Operator'], 2, '"My Operator" is also the project\'s name'],
  [['new', 'FOLDER/a', '--sample', 'constructor'], 2, 'does not exist; use one of webapp-operator, ha-webapp-operator'],
  [['new', 'FOLDER/a', '--sample', 'manifests', '--ha'], 2, '--ha applies only to the sample webapp-operator'],
  [
    ['new', 'FOLDER/a', '--crd', 'FOLDER/pod.yaml'],
    2,
    'no CustomResourceDefinition of apiextensions.k8s.io/v1, only Pod of v1',
  ],
  [['new', 'FOLDER/a', '--crd', 'crd.yaml', '--sample', 'manifests'], 2, '--crd and --sample exclude each other'],
  [['new', 'FOLDER/a', '--kind', 'Zone'], 2, '--kind applies only with --crd'],
  [['dev', 'a.ts', '--timeout', '0'], 2, '--timeout 0 must be a whole number of seconds'],
  [['new'], 2, 'name the FOLDER to create'],
  [['new', ''], 2, 'an argument is empty'],
  [['deploy', 'a.ts'], 2, '--image must name an image, as in --image registry.example.com/my-operator'],
  [['deploy', 'a.ts', '--image=--privileged'], 2, '--image "--privileged" must name an image'],
  [['deploy', 'a.ts', '--image', 'a', '--engine', 'sh'], 2, '--engine sh must be one of podman, docker, buildah'],
  [['deploy', 'a.ts', '--image', 'a', '--platform', 'arm'], 2, '--platform arm must be a list such as linux/amd64'],
  [['deploy', 'a.ts', '--image', 'a', '--helm', 'chart'], 2, "Unknown option '--helm'"],
  [['deploy', 'a.ts', '--image', 'a', '--kubeconfig', 'FOLDER/gone'], 1, 'gone'],
  [['dev', 'gone.ts'], 1, 'gone.ts does not exist'],
  [['dev', 'FOLDER'], 1, ' is a directory; name the module in it'],
  [['dev', 'FOLDER/empty.mjs', '--samples', 'gone'], 2, '--samples gone does not exist'],
])('rejects %j in one sentence', async (args, code, message) => {
  const result = await run(...args.map((arg) => arg.replace('FOLDER', folder)));
  expect(result).toMatchObject({
    code,
    out: '',
    err: expect.stringMatching(/^k8sop (new|dev|deploy): [^\n]*\n$/) as string,
  });
  expect(result.err).toContain(message);
  expect(await readdir(folder)).not.toContain('My Operator');
});

it('k8sop prints its help, and names an unknown command', async () => {
  expect(await run('--help')).toMatchObject({ code: 0, out: expect.stringContaining('manifests [FILE]') });
  expect(await run('manifests', '--help')).toMatchObject({ code: 0, out: expect.stringContaining('--image IMAGE') });
  expect(await run('manifest')).toMatchObject({
    code: 2,
    err: expect.stringContaining('no command or option "manifest"'),
  });
  expect(await run('import', 'a.yaml')).toMatchObject({
    code: 2,
    err: expect.stringContaining('k8sop-manifests import'),
  });
});

describe('k8sop new with a bundle of cluster-scoped CRDs', () => {
  const crd = (kind: string, plural: string): string => `---
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: ${plural}.example.com }
spec:
  group: example.com
  scope: Cluster
  names: { kind: ${kind}, plural: ${plural} }
  versions: [{ name: v1, served: true, storage: true, schema: { openAPIV3Schema: { type: object } } }]
`;
  const create = (name: string, ...flags: string[]) =>
    run('new', join(folder, name), '--crd', join(folder, 'bundle.yaml'), ...flags);
  beforeAll(() => writeFile(join(folder, 'bundle.yaml'), crd('Zone', 'zones') + crd('Region', 'regions')));

  it('names the kind that it chose, and prints a cd that a shell can run', async () => {
    const { out, err } = await create("it's $new/zones");
    expect(err).toBe(
      'k8sop new: the operator reconciles Zone, the first kind; for another, pass --kind with one of Region\n',
    );
    const sample = execFileSync('sh', ['-c', `${/ cd .*/.exec(out)?.[0]} && cat samples/example.yaml`]);
    expect(String(sample)).toContain('kind: Zone');
  }, 120_000);

  it('reconciles the kind of --kind, and lists the kinds for an unknown one', async () => {
    expect(await create('regions', '--kind', 'Land')).toMatchObject({
      code: 2,
      err: expect.stringContaining('Zone, Region'),
    });
    expect(await create('regions', '--kind', 'Region')).toMatchObject({ code: 0, err: '' });
    expect(await readFile(join(folder, 'regions/src/operator.ts'), 'utf8')).toContain('Operator.for(Region)');
  }, 120_000);

  it('turns adoption off', async () => {
    await create('strict');
    expect(await readFile(join(folder, 'strict/src/operator.ts'), 'utf8')).toContain('Operator.for(');
  }, 120_000);
});
