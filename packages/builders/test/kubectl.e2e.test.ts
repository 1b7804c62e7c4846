/** A real kubectl, without a server, agrees: it writes the same objects, and it decodes ours without losing a field. */
import {
  ConfigMap,
  Container,
  CronJob,
  Deployment,
  Ingress,
  IngressRule,
  Job,
  type KubeObject,
  Namespace,
  PodDisruptionBudget,
  PriorityClass,
  RoleBinding,
  Secret,
  Service,
  ServiceAccount,
} from '@k8sop/builders';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { Kubectl } from '../../tools/apiserver/test/kubectl-binary.ts';
import { readDocuments } from '../src/bin/read-documents.ts';
import { goldenPrograms } from './golden-programs.ts';
import { yamlCommands } from './yaml-commands.ts';

const yaml = await yamlCommands();

type Bag = Record<string, unknown>;

/** Removes the fields that kubectl and the API server add: creation time, status, empty values. */
function normalize(value: unknown): unknown {
  if (Array.isArray(value)) return value.map(normalize);
  if (typeof value !== 'object' || value === null) return value;
  const entries = Object.entries(value as Bag).filter(([key]) => !['creationTimestamp', 'status'].includes(key));
  return Object.fromEntries(
    entries.map(([key, field]) => [key, normalize(field)] as const).filter(([, field]) => !isEmpty(field)),
  );
}

function isEmpty(value: unknown): boolean {
  if (value === null || value === '' || value === false) return true;
  return typeof value === 'object' && Object.keys(value as Bag).length === 0;
}

const container = new Container('nginx', 'nginx:1.27');

const commands: readonly (readonly [command: string, program: { toJSON(): unknown }])[] = [
  [
    'deployment web --image=nginx:1.27 --replicas=3 --port=80',
    new Deployment('web').replicas(3).container(container.port(80)),
  ],
  [
    'service clusterip web --tcp=80:8080',
    new Service('web').clusterIp().port(80, 8080, { name: '80-8080', protocol: 'TCP' }),
  ],
  ['service externalname web --external-name=example.com', new Service('web').externalName('example.com')],
  ['configmap web --from-literal=a=1 --from-literal=b=two', new ConfigMap('web').data('a', '1').data('b', 'two')],
  ['secret generic db --from-literal=password=secret123', new Secret('db').data('password', 'secret123')],
  ['serviceaccount web', new ServiceAccount('web')],
  [
    'rolebinding reader --role=reader --serviceaccount=shop:web --user=ada',
    new RoleBinding('reader').role('reader').user('ada').serviceAccount('web', 'shop'),
  ],
  [
    'ingress web --class=nginx --rule=example.com/*=web:80',
    new Ingress('web').ingressClass('nginx').rule(new IngressRule().host('example.com').path('/', 'web', 80)),
  ],
  ['namespace shop', new Namespace('shop')],
  [
    'priorityclass high --value=1000 --description=high',
    new PriorityClass('high').value(1000).description('high').preemptionPolicy('PreemptLowerPriority'),
  ],
  [
    'poddisruptionbudget web --selector=app=web --min-available=1',
    new PodDisruptionBudget('web').selector({ app: 'web' }).minAvailable(1),
  ],
];

/** kubectl gives jobs no labels; ours carry the default ones. */
const unlabelled: readonly (readonly [command: string, program: { toJSON(): unknown }])[] = [
  ['job pi --image=nginx:1.27', new Job('pi').container(new Container('pi', 'nginx:1.27'))],
  [
    'cronjob tick --image=nginx:1.27 --schedule=@daily',
    new CronJob('tick', '@daily')
      .restartOnFailure()
      .set('spec.jobTemplate.metadata', { name: 'tick' })
      .container(new Container('tick', 'nginx:1.27')),
  ],
];

function withoutLabels(value: unknown): unknown {
  return JSON.parse(JSON.stringify(value, (key, field: unknown) => (key === 'labels' ? undefined : field)));
}

describe('kubectl', () => {
  let kubectl: Kubectl;
  beforeAll(async () => {
    kubectl = await Kubectl.open('');
  }, 60_000);
  afterAll(() => kubectl[Symbol.asyncDispose]());

  const run = async (args: string, input?: string): Promise<unknown> => {
    const { code, stdout, stderr } = await kubectl.run(`${args} -o json`.split(' '), input);
    expect({ code, stderr }).toEqual({ code: 0, stderr: '' });
    return JSON.parse(stdout);
  };

  it.each(commands)('create %s writes what the builder writes', async (command, program) => {
    const theirs = normalize(await run(`create ${command} --dry-run=client`));
    expect(normalize(withRelatedLabels(program.toJSON(), theirs))).toEqual(theirs);
  });

  it.each(unlabelled)('create %s writes what the builder writes, but for labels', async (command, program) => {
    const theirs = normalize(await run(`create ${command} --dry-run=client`));
    expect(normalize(withoutLabels(program.toJSON()))).toEqual(theirs);
  });

  it.each(Object.entries(goldenPrograms))(
    'decodes %s, and loses nothing',
    { timeout: 60_000 },
    async (_name, program) => {
      const ours = program.toJSON();
      const theirs = await run('label --local -f - decoded=yes', JSON.stringify(ours));
      const { metadata, ...rest } = normalize(theirs) as KubeObject;
      const labels = { ...(ours as KubeObject).metadata.labels, decoded: 'yes' };
      expect(metadata.labels).toEqual(labels);
      expect(rest).toEqual(withoutMetadata(normalize(ours)));
    },
  );

  it('reads YAML as `k8sop-manifests import` does', async () => {
    const scalars =
      'yes No on OFF y true ~ 0644 -0644 0o17 0X1f 0b11 089 1_000 +12 .5 1e3 1.10 1e400 010.5 0x 1:30 22:22:22 2001-01-01 = v1 .1_ 0x10000000000000000 -0x8000000000000001';
    const list = [...scalars.split(' '), '"yes"', '!!str 1', '!!binary eWVz', '{ 0644: a, on: b }'];
    const text = `apiVersion: example.com/v1
kind: Thing
metadata: { name: a, labels: { decoded: 'yes' } }
first: &first { a: 1, b: 1 }
second: { <<: *first, b: 2 }
list:\n${list.map((value) => `- ${value}\n`).join('')}`;
    const file = join(await mkdtemp(join(tmpdir(), 'kubectl-yaml-')), 'thing.yaml');
    await writeFile(file, text);
    const ours = await readDocuments(file);
    await rm(dirname(file), { recursive: true });
    expect(ours).toEqual([await run('label --local -f - decoded=yes', text)]);
  });

  describe('writes awkward strings, and import', () => {
    const pieces = [
      ...Array.from(' \n\t\r#:-|>"\'\\{}[],&*!%@`?a0é😀\u00a0\u001b\u200b\u3000\ufeff'),
      '---',
      'null',
      'no',
      '1e3',
      '<<',
      '${a}',
      ' word'.repeat(20),
    ];
    let state = 1;
    const random = (): number => (state = (state * 48_271) % 2_147_483_647);
    const strings = (from: readonly string[]): string[] =>
      Array.from({ length: 3000 }, () =>
        Array.from({ length: random() % 9 }, () => from[random() % from.length]).join(''),
      );

    async function throughKubectl(format: string, values: readonly string[]) {
      const spec = {
        values,
        nested: values.map((value) => ({ value })),
        keys: Object.fromEntries(values.map((value) => [`.${value}`, 1])),
      };
      const object = { apiVersion: 'example.com/v1', kind: 'Thing', metadata: { name: 'a' }, spec };
      const { stdout } = await kubectl.run(`label --local -f - a=b -o ${format}`.split(' '), JSON.stringify(object));
      return { spec, ...(await yaml.run('import', stdout)) };
    }

    it.each([
      ['yaml', pieces],
      ['json', [...pieces, '\u007f', '\u0085', '\u2028', '\u2029']], // kubectl cannot print the first two as YAML
    ])('gets them back from %s', async (format, from) => {
      const { spec, out, err } = await throughKubectl(format, strings(from));
      expect(err).not.toContain('input.yaml');
      expect(await yaml.objectsOf(out)).toMatchObject([{ spec }]);
    });

    it('rejects the line separators that kubectl leaves unescaped in YAML', async () => {
      expect(await throughKubectl('yaml', ['a\u2028b'])).toMatchObject({
        code: 1,
        err: expect.stringContaining('U+2028'),
      });
    });
  });
});

function withoutMetadata(value: unknown): unknown {
  const { metadata: _metadata, ...rest } = value as KubeObject;
  return rest;
}

/** Services of kubectl carry the same label; external names have a selector there, which the API ignores. */
function withRelatedLabels(ours: unknown, theirs: unknown): unknown {
  const { spec: theirSpec } = theirs as { spec?: { type?: string; selector?: unknown } };
  const object = ours as KubeObject & { spec?: object };
  if (theirSpec?.type !== 'ExternalName') return object;
  return { ...object, spec: { ...object.spec, selector: theirSpec.selector } };
}
