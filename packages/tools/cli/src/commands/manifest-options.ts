/** What `k8sop manifests` and `k8sop deploy` share: the flags that shape the manifests, and the reminders about them. */
import type { Manifests } from '@k8sop/builders';
import { loadOperator } from '@k8sop/builders/command';
import type { CustomResourceDefinition } from '@k8sop/builders/crd';
import { crdWarnings } from '@k8sop/builders/internal/crd';
import { isCrd } from '@k8sop/builders/internal';
import type { V1EnvVar } from '@k8sop/builders/k8s/core/v1';
import type { DeployOptions } from '@k8sop/operator';
import { CommandError } from './command-error.ts';
import { messageOf, pairsOf, type readArguments, UsageError } from './command.ts';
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
  'cert-manager': { type: 'boolean' },
  'webhook-port': { type: 'string' },
  'host-network': { type: 'boolean' },
  openshift: { type: 'boolean' },
  monitoring: { type: 'boolean' },
} as const;

export type ManifestValues = ReturnType<typeof readArguments<typeof manifestFlags>>['values'];

/** Only the options whose flag is given. @throws UsageError */
export function manifestOptions(values: ManifestValues): DeployOptions {
  const { image, name, namespace, replicas, 'webhook-port': webhookPort, 'image-pull-secret': pullSecrets } = values;
  const { 'env-from': envFrom, 'cluster-domain': clusterDomain, 'monitoring-label': labels } = values;
  if (replicas !== undefined && !/^[1-9]\d{0,3}$/.test(replicas)) {
    throw new UsageError(`--replicas ${replicas} must be a number of at least 1`);
  }
  if (webhookPort !== undefined && !/^\d+$/.test(webhookPort)) {
    throw new UsageError(`--webhook-port ${webhookPort} must be a number, such as 10250`);
  }
  const variables = variableList(pairsOf(values.env ?? [], '--env', 'LOG_FORMAT=json'));
  return {
    // The kubelet turns `$$` into `$`.
    env: variables.map((variable) => ({ ...variable, value: `${variable.value}`.replaceAll(/\${2,}/g, '$&$&') })),
    ...(values.monitoring || labels !== undefined ? { monitoring: true } : {}),
    ...(values.openshift ? { openshift: true } : {}),
    ...(values['host-network'] ? { hostNetwork: true } : {}),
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

export function variableList(env: DeployOptions['env'] = []): readonly V1EnvVar[] {
  return Array.isArray(env) ? env : Object.entries(env).map(([name, value]) => ({ name, value }));
}

/** The variables that have no `valueFrom`, with `$$` replaced as by the kubelet. */
export function literalVariables(env: DeployOptions['env']): Record<string, string> {
  const literal = variableList(env).filter(({ valueFrom }) => valueFrom === undefined);
  return Object.fromEntries(literal.map(({ name, value = '' }) => [name, value.replaceAll('$$', '$')]));
}

/** A reference in `--env` is not escaped, because installations rely on it, as in `--env ID='$(POD_NAME)'`. */
export function variableWarnings({ env }: DeployOptions): readonly string[] {
  return variableList(env)
    .filter(({ value = '' }) => /(?<!\$)\$\(.+\)/.test(value))
    .map(({ name }) => `--env ${name}: the kubelet replaces $(NAME) in the value if the pod has a variable NAME`);
}

/** Sets the pods' variables in this process, because the module's settings may depend on them. */
export function loadWithEnvironment(file: string, { env }: DeployOptions): ReturnType<typeof loadOperator> {
  Object.assign(process.env, literalVariables(env));
  process.env['POD_NAME'] ??= 'operator-0'; // for modules that read their ordinal
  return loadOperator(file).catch((cause: unknown) => {
    throw new CommandError('MODULE_INVALID', messageOf(cause), { cause });
  });
}

/**
 * Runs `work` with the pods' variables, and then restores the environment. A proxy or a kubeconfig among them is meant for the pods, and
 * must not reach the container engine or a credential plugin. `sourced` has the values from Secrets and ConfigMaps.
 */
export async function withEnvironment<T>(
  sourced: Readonly<Record<string, string>>,
  { env }: DeployOptions,
  work: () => Promise<T>,
): Promise<T> {
  const before = { ...process.env };
  Object.assign(process.env, { POD_NAME: 'operator-0' }, before, sourced, literalVariables(env));
  try {
    return await work();
  } finally {
    for (const name of Object.keys(process.env)) if (!(name in before)) delete process.env[name];
    Object.assign(process.env, before);
  }
}

/** Warnings of lost fields, and what the user still has to provide. */
export function* remindersOf({ objects }: Manifests, { image }: DeployOptions): Generator<string> {
  for (const crd of objects.filter(isCrd)) {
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
    if (workload.kind !== 'StatefulSet' || secret?.secretName !== `${workload.metadata.name}-tls`) continue;
    yield `the pods wait for the Secret ${secret.secretName} with tls.crt, tls.key and ca.crt; create it, or pass --cert-manager`;
  }
}
