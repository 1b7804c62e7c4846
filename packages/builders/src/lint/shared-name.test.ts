import { expect, it } from 'vitest';
import {
  Container,
  CronJob,
  Deployment,
  Job,
  manifests,
  type ManifestsInput,
  PodDisruptionBudget,
  Service,
  StatefulSet,
} from '../index.ts';
import { sharedNameProblem } from './shared-name.ts';

const task = new Container('app', 'shop:1');
const server = task.namedPort('http', 80).port(9090);
const web = new Deployment('shop').container(server);
const job = new Job('shop').container(task);
const set = (container: Container<never>) => new StatefulSet('shop', 'shop').container(container);
const service = new Service('shop').port(80);
const byPortName = service.port(80, 'http');
const budget = new PodDisruptionBudget('shop').selector({ app: 'shop' }).maxUnavailable(1);
const findings = (others: ManifestsInput) =>
  manifests(web, others)
    .lint()
    .filter(({ rule }) => rule === 'workloads-share-name');

it.each<[string, ManifestsInput]>([
  ['a Job', [service, job]],
  ["a Job that reuses the server's container", [byPortName, new Job('shop').container(server)]],
  ['a CronJob behind a budget', [budget, new CronJob('shop', '@daily').container(task)]],
  ['a Job behind a headless Service', [byPortName.headless(), job]],
  ['a database that shares only the metrics port', [service, set(task.port(5432).port(9090))]],
])('warns of %s with the name of a Deployment', (_, others) => {
  expect(findings(others)).toMatchObject([
    { severity: 'warn', message: expect.stringContaining('Deployment shop and') },
  ]);
});

it.each<[string, ManifestsInput]>([
  ['two servers of one port', [service, budget, set(server)]],
  ['two servers of one port name', [byPortName, set(task.namedPort('http', 8080))]],
  ['one named port for each workload', [byPortName.port(5432, 'sql'), set(task.namedPort('sql', 5432))]],
  ['a Job without the named port', [byPortName, job]],
  ['a Job with its own label', [service, job.podLabels({ app: 'migration' })]],
  ['a Job in another namespace', [service, job.namespace('jobs')]],
  ['a Job without a Service', [job]],
])('accepts %s', (_, others) => {
  expect(findings(others)).toEqual([]);
});

it.each([
  { apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', spec: { selector: null } },
  { apiVersion: 'v1', kind: 'Service', spec: { selector: null, ports: null } },
])('finds no problem in a $kind whose selector is null', (object) => {
  expect(sharedNameProblem({ ...object, metadata: { name: 'shop' } }, { find: () => undefined })).toBeUndefined();
});

it.each(['shop:2', 'mirror.example.com/shop:1'])(
  'accepts two servers without ports, also with the image %s',
  (image) => {
    const labels = { 'app.kubernetes.io/name': 'shop' };
    const bundle = manifests(
      new Deployment('shop').container(task).selector(labels),
      set(task.image(image)).selector(labels),
      service.selector(labels),
    );
    expect(bundle.lint().filter(({ rule }) => rule === 'workloads-share-name')).toEqual([]);
  },
);
