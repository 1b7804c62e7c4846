/** A call that rejects `undefined` does not compile with it, and the API's own types fit. Checked by `typing.e2e.test.ts`, never run. */
import {
  Container,
  Deployment,
  IngressRule,
  NetworkPolicy,
  type NetworkPolicyIngress,
  PolicyRule,
  Secret,
  Service,
  ValidatingAdmissionPolicy,
  ValidatingAdmissionPolicyBinding,
  Webhook,
} from '@k8sop/builders';
import type { V1Container, V1EnvVar, V1ResourceRequirements } from '@k8sop/builders/k8s/core/v1';

declare const name: string | undefined;
declare const names: string[] | undefined;
declare const labels: Record<string, string> | undefined;
declare const rule: NetworkPolicyIngress | undefined;

// @ts-expect-error it would admit all addresses
void new Service('a').loadBalancerSourceRanges(names);
// @ts-expect-error it would serve all hosts
void new IngressRule().host(name);
// @ts-expect-error it would select all pods
void new NetworkPolicy('a').podSelector(labels);
// @ts-expect-error it would leave ingress open
void new NetworkPolicy('a').allowIngress(rule);
// @ts-expect-error it would grant all objects
void new PolicyRule().resourceNames(names);
// @ts-expect-error it is unclear whether the Secret's keys should be erased
void new Secret('a').data(labels);
// @ts-expect-error it would match all objects
void new Webhook('a').objectSelector(labels);
// @ts-expect-error it would match all namespaces
void new ValidatingAdmissionPolicy('a').namespaceSelector(labels);
// @ts-expect-error it would match all namespaces
void new ValidatingAdmissionPolicyBinding('a').namespaceSelector(labels);
void new NetworkPolicy('a').podSelector(labels ?? {});

declare const env: V1EnvVar[];
declare const resources: V1ResourceRequirements;
declare const container: V1Container;
const app = new Container('app', 'app:1');

void app.merge({ env, resources }).merge(container).imagePullPolicy(container.imagePullPolicy);
// @ts-expect-error a misspelt literal
void app.imagePullPolicy('always');
// @ts-expect-error a misspelt field
void app.merge({ env: [{ name: 'A', valeu: '1' }] });

declare const enumeration: string;
const web = new Deployment('web');

void app.resizePolicy(enumeration, enumeration);
void app.port(80, { protocol: enumeration }).namedPort('a', 81, { protocol: enumeration });
void app
  .volumeMount('a', '/a', { mountPropagation: enumeration })
  .volumeMountReadonly('b', '/b', { mountPropagation: enumeration });
void web
  .topologySpread('zone', { whenUnsatisfiable: enumeration })
  .toleration({ operator: enumeration, effect: enumeration });
// @ts-expect-error a misspelt literal beside an enumeration
void app.resizePolicy('cpus', enumeration);
// @ts-expect-error a misspelt literal beside an enumeration
void web.toleration({ operator: 'Exist', effect: enumeration });
// @ts-expect-error a misspelt literal
void app.namedPort('a', 80, { protocol: 'tcp' });
// @ts-expect-error a misspelt literal
void app.volumeMount('a', '/a', { mountPropagation: 'none' });
// @ts-expect-error a misspelt literal
void web.topologySpread('zone', { whenUnsatisfiable: 'Never' });
