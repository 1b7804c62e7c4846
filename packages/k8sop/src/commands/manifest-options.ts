/** What `k8sop manifests` and `k8sop deploy` share: the flags that shape the manifests, and the reminders about them. */
import type { Manifests } from '@k8sop/builders';
import { loadOperator } from '@k8sop/builders/command';
import { crdWarnings, type CustomResourceDefinition } from '@k8sop/builders/crd';
import type { DeployOptions } from '@k8sop/operator';
import { pairsOf, type readArguments, UsageError } from './command.ts';
import { isWorkload } from './workload.ts';

export const manifestFlags = {
  image: { type: 'string' },
  namespace: { type: 'string' },
  name: { type: 'string' },
  replicas: { type: 'string' },
  env: { type: 'string', multiple: true },
  'env-from': { type: 'string', multiple: true },
  'image-pull-secret': { type: 'string', multiple: true },
  'cluster-domain': { type: 'string' },
  'monitoring-label': { type: 'string', multiple: true },
  'cert-manager': { type: 'boolean', default: false },
  'webhook-port': { type: 'string' },
  'host-network': { type: 'boolean', default: false },
  openshift: { type: 'boolean', default: false },
  monitoring: { type: 'boolean', default: false },
} as const;

/** @throws UsageError */
export function manifestOptions(
  values: ReturnType<typeof readArguments<typeof manifestFlags>>['values'],
): DeployOptions {
  const { image, name, namespace, replicas, 'webhook-port': webhookPort, 'image-pull-secret': pullSecrets } = values;
  const { 'env-from': envFrom, 'cluster-domain': clusterDomain, 'monitoring-label': labels } = values;
  if (replicas !== undefined && !/^[1-9]\d{0,3}$/.test(replicas)) {
    throw new UsageError(`--replicas ${replicas} must be a number of at least 1`);
  }
  if (webhookPort !== undefined && !/^\d+$/.test(webhookPort)) {
    throw new UsageError(`--webhook-port ${webhookPort} must be a number, such as 10250`);
  }
  return {
    monitoring: values.monitoring || labels !== undefined,
    env: pairsOf(values.env ?? [], '--env', 'LOG_FORMAT=json'),
    openshift: values.openshift,
    hostNetwork: values['host-network'],
    ...(values['cert-manager'] ? { certificates: 'cert-manager' } : {}),
    ...(webhookPort === undefined ? {} : { webhookPort: Number(webhookPort) }),
    ...(labels === undefined ? {} : { monitoringLabels: pairsOf(labels, '--monitoring-label', 'release=prometheus') }),
    ...(envFrom === undefined ? {} : { envFrom: envFrom.map(sourceOf) }),
    ...(pullSecrets === undefined ? {} : { imagePullSecrets: pullSecrets.map((secret) => ({ name: secret })) }),
    ...(clusterDomain === undefined ? {} : { clusterDomain }),
    ...(image === undefined ? {} : { image }),
    ...(name === undefined ? {} : { name }),
    ...(namespace === undefined ? {} : { namespace }),
    ...(replicas === undefined ? {} : { replicas: Number(replicas) }),
  };
}

function sourceOf(arg: string): NonNullable<DeployOptions['envFrom']>[number] {
  const [, kind, name] = /^(secret|configmap)\/(.+)$/i.exec(arg) ?? [];
  if (name === undefined) throw new UsageError(`--env-from ${arg} must be secret/NAME or configmap/NAME`);
  return kind?.toLowerCase() === 'secret' ? { secretRef: { name } } : { configMapRef: { name } };
}

/** Sets the pods' variables in this process, because the module's settings may depend on them. */
export function loadWithEnvironment(file: string, { env }: DeployOptions): ReturnType<typeof loadOperator> {
  Object.assign(process.env, env);
  process.env['POD_NAME'] ??= 'operator-0'; // for modules that read their ordinal
  return loadOperator(file);
}

/** Warnings of lost fields, and what the user still has to provide. */
export function* remindersOf({ objects }: Manifests, { image }: DeployOptions): Generator<string> {
  for (const crd of objects.filter(({ kind }) => kind === 'CustomResourceDefinition')) {
    for (const { code, message } of crdWarnings(crd as CustomResourceDefinition)) {
      if (code === 'CRD_VERSION') yield `warning: ${crd.metadata.name}: ${message}`;
    }
  }
  const workload = objects.find(isWorkload);
  if (workload === undefined) return;
  const {
    containers: [container],
    volumes = [],
  } = workload.spec.template.spec;
  if (image === undefined) yield `the pods run ${container.image}; --image names yours`;
  if (workload.kind === 'StatefulSet' && container.readinessProbe === undefined) {
    yield 'without probes, a rolling update can take down the Raft majority; remove .probes(false)';
  }
  if (objects.some(({ kind }) => kind === 'Certificate')) return;
  for (const { secret } of volumes) {
    if (secret === undefined) continue;
    yield `the pods wait for the Secret ${secret.secretName} with tls.crt, tls.key and ca.crt; create it, call .certificates('managed') on RaftConfig, or pass --cert-manager`;
  }
}
