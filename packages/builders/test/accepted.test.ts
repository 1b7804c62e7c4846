/** Objects that some API server from 1.26 on accepts. The builders must not reject them. */
import {
  ClusterRoleBinding,
  Container,
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  IngressRule,
  Job,
  PodDisruptionBudget,
  PriorityClass,
  Probe,
  Resources,
  Service,
  ServiceAccount,
  StatefulSet,
  ValidatingWebhookConfiguration,
  Webhook,
} from '@k8sop/builders';
import { customResource } from '@k8sop/builders/crd';
import { Type } from 'typebox';
import { expect, it } from 'vitest';

const app = new Container('app', 'nginx:1.27');
const web = new Deployment('web').container(app);
const side = new Container('side', 'nginx:1.27').port(80, { hostPort: 81 });
const hook = new Webhook('a.example.com').service('a', 'shop').reinvocationPolicy('IfNeeded');
const bare = { httpGet: { port: 80, httpHeaders: [{ name: 'X-Probe' }] } };
const toleration = { key: 'a', operator: 'Gt', value: '-5' };
const spec = Type.Object({ image: Type.String(), replicas: Type.Integer({ maximum: 5 }) });
const App = customResource({ group: 'example.com', version: 'v1', kind: 'App', spec });

const scaler = new HorizontalPodAutoscaler('h').target({ apiVersion: 'apps/v1', kind: 'A', name: 'a' }).maxReplicas(3);

it.each<[string, { toJSON(): unknown }]>([
  ['nameless pull secrets of an account', new ServiceAccount('a').merge({ imagePullSecrets: [{}, { name: '' }] })],
  ['nameless pull secrets of a pod', web.set('spec.template.spec.imagePullSecrets', [{}, { name: '' }])],
  ['an exception to a hardened pod', Deployment.from(web.restricted().unchecked()).hostNetwork()],
  ["a sidecar's port with hostNetwork", web.sidecar(side).hostNetwork()],
  [
    'an account of a namespace that something else fills in',
    new ClusterRoleBinding('b', 'r').serviceAccount('a', '$B'),
  ],
  [
    'a probe of a port that its container does not declare, from a file',
    Deployment.from(new Deployment('w').container(app.livenessProbe(Probe.tcp('http'))).unchecked()),
  ],
  [
    'a host for the default backend',
    new Ingress('i').defaultBackend('web', 80).rule(new IngressRule().host('a.example')),
  ],
  ['a name beside an address', new Service('s').port(80).set('spec.externalName', 'a.example')],
  [
    'a PodDisruptionBudget with an empty spec',
    PodDisruptionBudget.from({ apiVersion: 'policy/v1', kind: 'PodDisruptionBudget', metadata: { name: 'b' } }),
  ],
  [
    'a class without a priority, which is 0',
    PriorityClass.from({ apiVersion: 'scheduling.k8s.io/v1', kind: 'PriorityClass', metadata: { name: 'p' } } as never),
  ],
  ['the lowest priority', new PriorityClass('last').value(-2_147_483_648)],
  ['annotations that differ in case', web.annotation('Example.com/A', 'x')],
  [
    'a variable of such a name',
    new Deployment('w').container(app.envFromField('A', "metadata.annotations['A.com/A']")),
  ],
  ['an image that something else fills in', new Deployment('w').container(new Container('app', 'set by CI'))],
  ['a header without a value', new Deployment('w').container(app.set('livenessProbe', bare as never))],
  ['a toleration that compares numbers', web.set('spec.template.spec.tolerations', [toleration])],
  [
    'a target without a group, before 1.34',
    new HorizontalPodAutoscaler('h').target({ kind: 'A', name: 'a' }).maxReplicas(3),
  ],
  ['a Service that begins with a digit, from 1.36 on', new Service('1st').port(80)],
  ['two families of a headless service', new Service('s').port(80).headless().ipFamilies(['IPv4', 'IPv6'])],
  ['a StatefulSet with a dot, before 1.27', new StatefulSet('a.b', 'db').container(app)],
  ['a StatefulSet whose pods may be rejected', new StatefulSet('s'.repeat(60), 'db').container(app)],
  ['a field of the other webhooks, which is dropped', new ValidatingWebhookConfiguration('w').webhook(hook)],
  ['a resize policy where resizing is off', new Job('j').container(app.resizePolicy('cpu', 'RestartContainer'))],
  ['an autoscaler with a later source', scaler.set('spec.metrics', [{ type: 'Queue', queue: {} } as never])],
  ['a device where these are off', new Deployment('w').container(app.resources(new Resources().claim('gpu')))],
  ['a limit for each index where these are off', new Job('j').container(app).set('spec.backoffLimitPerIndex', 1)],
  ['one field of a custom resource that others own, too', App.builder('a').merge({ spec: { replicas: 3 } })],
  ['a value that was stored before its limit was added', App.builder('a').spec({ image: 'a', replicas: 9 })],
])('%s', (_what, builder) => {
  expect(() => builder.toJSON()).not.toThrow();
});
