/**
 * The environment variables of an operator's installed pods, resolved as the kubelet resolves them.
 * @see https://kubernetes.io/docs/tasks/inject-data-application/define-interdependent-environment-variables/
 */
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import type { V1EnvVar } from '@k8sop/builders/k8s/core/v1';
import { ConfigMap, Deployment, Secret, StatefulSet } from '@k8sop/builders/kinds';
import { type KubeObject, type ResourceKind, RuntimeError } from '@k8sop/runtime';
import { groupKind } from '../identity.ts';
import { type Finding, note } from '../plan.ts';
import { isSecret, lacksSecretData, type SecretObject, type Snapshot, withPlaceholders } from './snapshot.ts';

/** Finds objects by name, in one namespace or in all. */
export type Finder = (kind: ResourceKind, name: string, namespace?: string) => Promise<readonly KubeObject[]>;

/** The resolved environment variables of an operator's pods. Only for k8sop's own packages. */
export interface PodEnvironment {
  readonly namespace: string;
  readonly variables: Readonly<Record<string, string>>;
  /** The workload and the Secrets and ConfigMaps that it refers to. */
  readonly objects: readonly KubeObject[];
  /** An `unknown` finding for each value that could not be resolved, by the name of its variable or source. */
  readonly unresolved: ReadonlyMap<string, Finding>;
}

export interface WorkloadName {
  readonly name: string;
  /** Tried first. */
  readonly namespace: string;
  /** Also search all other namespaces. */
  readonly anywhere: boolean;
}

/** Returns a `Finder` that reads a snapshot instead of a cluster. Only for k8sop's own packages. */
export function findIn({ objects }: Snapshot): Finder {
  return async (kind, name, namespace) =>
    objects.filter(
      (object) =>
        object.metadata.name === name &&
        groupKind(object) === groupKind(kind) &&
        (namespace === undefined || object.metadata.namespace === namespace),
    );
}

/**
 * Returns undefined if no such Deployment or StatefulSet can be read.
 * @throws RuntimeError `PLAN_FAILED` if several namespaces have one.
 */
export async function podEnvironment(find: Finder, wanted: WorkloadName): Promise<PodEnvironment | undefined> {
  const workload = await findWorkload(find, wanted);
  if (workload === undefined) return undefined;
  const pod = await environmentOf(workload, find);
  return { ...pod, objects: [workload, ...pod.objects] };
}

/** The environment of a workload that need not be installed, so `objects` omits it. */
export async function environmentOf(object: KubeObject, find: Finder): Promise<PodEnvironment> {
  const workload = object as V1Deployment;
  const { namespace = '' } = workload.metadata;
  const containers = workload.spec?.template.spec?.containers ?? [];
  const { env = [], envFrom = [] } = containers.find(({ name }) => name === 'operator') ?? containers[0] ?? {};
  const variables = new Map<string, string>();
  const objects: KubeObject[] = [];
  const unresolved = new Map<string, Finding>();
  const noteUnresolved = (name: string, why: string): void =>
    void unresolved.set(name, note('unknown', `env ${name} of the operator: ${why}; set it with --env`));

  const dataOf = async (
    variable: string,
    kind: ResourceKind,
    { name = '', optional = false }: { readonly name?: string; readonly optional?: boolean },
  ): Promise<Readonly<Record<string, string>>> => {
    const [found] = await find(kind, name, namespace);
    if (found === undefined) {
      if (!optional) noteUnresolved(variable, `cannot read ${kind.kind} ${namespace}/${name}`);
      return {};
    }
    objects.push(found);
    if (lacksSecretData(found)) noteUnresolved(variable, `the snapshot omits the data of Secret ${namespace}/${name}`);
    const { data = {} } = withPlaceholders(found as SecretObject);
    if (!isSecret(found)) return data;
    return Object.fromEntries(
      Object.entries(data).map(([key, value]) => [key, Buffer.from(value, 'base64').toString()]),
    );
  };
  const valueOf = async ({ name, value = '', valueFrom }: V1EnvVar): Promise<string | undefined> => {
    if (valueFrom === undefined) return expand(value, variables);
    const { secretKeyRef, configMapKeyRef, fieldRef } = valueFrom;
    if (secretKeyRef !== undefined) return (await dataOf(name, Secret, secretKeyRef))[secretKeyRef.key];
    if (configMapKeyRef !== undefined) return (await dataOf(name, ConfigMap, configMapKeyRef))[configMapKeyRef.key];
    const field = podField(workload, fieldRef?.fieldPath ?? '');
    if (field === undefined) noteUnresolved(name, 'only a running pod has its value');
    return field;
  };

  for (const { prefix = '', secretRef, configMapRef = {} } of envFrom) {
    const [kind, reference] = secretRef === undefined ? [ConfigMap, configMapRef] : [Secret, secretRef];
    const data = await dataOf(`from ${reference.name}`, kind, reference);
    for (const [key, value] of Object.entries(data)) variables.set(prefix + key, value);
  }
  for (const variable of env) {
    const value = await valueOf(variable);
    if (value !== undefined) variables.set(variable.name, value);
  }
  return { namespace, variables: Object.fromEntries(variables), objects, unresolved };
}

async function findWorkload(
  find: Finder,
  { name, namespace, anywhere }: WorkloadName,
): Promise<V1Deployment | undefined> {
  for (const scope of anywhere ? [namespace, undefined] : [namespace]) {
    const found = [...(await find(Deployment, name, scope)), ...(await find(StatefulSet, name, scope))];
    const namespaces = [...new Set(found.map(({ metadata }) => metadata.namespace))];
    if (namespaces.length > 1) {
      const message = `${name} is installed in the namespaces ${namespaces.join(', ')}; choose one with --namespace`;
      throw new RuntimeError('PLAN_FAILED', message);
    }
    if (found.length > 0) return found[0] as V1Deployment;
  }
  return undefined;
}

/** `$(NAME)` is an earlier variable, and `$$` is a dollar sign. */
function expand(value: string, variables: ReadonlyMap<string, string>): string {
  return value.replaceAll(/\$\$|\$\(([^)]*)\)/g, (match, name?: string) =>
    name === undefined ? '$' : (variables.get(name) ?? match),
  );
}

function podField({ metadata, spec }: V1Deployment, path: string): string | undefined {
  const [, map, key = ''] = /^metadata\.(labels|annotations)\['(.*)'\]$/.exec(path) ?? [];
  if (map === 'labels' || map === 'annotations') return spec?.template.metadata?.[map]?.[key] ?? '';
  return new Map([
    ['metadata.name', `${metadata.name}-0`],
    ['metadata.namespace', metadata.namespace],
    ['spec.serviceAccountName', spec?.template.spec?.serviceAccountName ?? 'default'],
  ]).get(path);
}
