/** The pods of an operator with webhooks: their port, their variables, and a rolling update that keeps one of them serving. */
import type { KubeObject } from '@k8sop/builders';
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import { RuntimeError } from '@k8sop/runtime';
import { webhookPort as defaultPort } from '../webhooks/webhook-names.ts';
import type { Deployment } from './deploy-options.ts';

const addressVariable = 'K8SOP_WEBHOOK_ADDRESS';
const kubeletPort = 10_250;
const firstUnprivilegedPort = 1_024;

/** The option `webhookPort`, or the port in the variable that moves the listener. @throws RuntimeError `OPTION_INVALID` */
export function webhookPortOf({ webhookPort, env, hostNetwork }: Deployment): number {
  const address = env.findLast(({ name }) => name === addressVariable)?.value || undefined;
  const listening = address === undefined ? undefined : Number(/:(\d+)$/.exec(address)?.[1]);
  const port = webhookPort ?? listening ?? defaultPort;
  if (address !== undefined && port !== listening) {
    throw invalid(`env ${addressVariable} ${JSON.stringify(address)} does not name the port; set only webhookPort`);
  }
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    throw invalid(`webhookPort ${port} must be an integer from 1 to 65535`);
  }
  if (hostNetwork && (port === kubeletPort || port < firstUnprivilegedPort)) {
    throw invalid(`webhookPort ${port} is reserved on a node; with hostNetwork use another, such as ${defaultPort}`);
  }
  return port;
}

/** Returns `object` itself unless it is the workload. @throws RuntimeError `OPTION_INVALID` */
export function servingWebhooks(object: KubeObject, deployment: Deployment): KubeObject {
  if (object.kind !== 'Deployment' && object.kind !== 'StatefulSet') return object;
  const workload = structuredClone(object) as V1Deployment;
  const { containers = [], securityContext = {} } = workload.spec?.template.spec ?? {};
  const port = webhookPortOf(deployment);
  const own = [
    { name: 'K8SOP_WEBHOOK_NAME', value: deployment.name },
    ...(deployment.certificates === 'cert-manager' ? [{ name: 'K8SOP_WEBHOOK_CERTIFICATES', value: 'external' }] : []),
    ...(port === defaultPort ? [] : [{ name: addressVariable, value: `:${port}` }]),
  ];
  for (const container of containers) {
    const { ports = [], env = [] } = container;
    const taken = ports.find(({ containerPort }) => containerPort === port);
    if (taken !== undefined)
      throw invalid(`webhookPort ${port} is already the pods' port for ${taken.name}; use another`);
    container.ports = [...ports, { name: 'webhooks', containerPort: port }];
    container.env = [...env, ...own.filter((variable) => env.every((given) => given.name !== variable.name))];
  }
  // The process is not root. Pod Security `restricted` allows this sysctl.
  if (port < firstUnprivilegedPort)
    securityContext.sysctls = [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }];
  // Kubernetes' 25% would stop a pod before its successor is ready, from four replicas on.
  const rolling = workload.spec?.strategy?.rollingUpdate;
  if (rolling !== undefined && !deployment.hostNetwork) rolling.maxUnavailable = 0;
  return workload as KubeObject;
}

function invalid(message: string): RuntimeError {
  return new RuntimeError('OPTION_INVALID', `manifests: ${message}`);
}
