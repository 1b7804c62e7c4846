/** The Secrets and ConfigMaps from which the pods get variables. On a first deploy, their namespace may not exist yet. */
import type { DeployOptions } from '@k8sop/operator';
import { variableList } from '../manifest-options.ts';
import { type Cluster, ignoring } from './cluster.ts';

/** Undefined if the namespace exists, or the pods need no such object. */
export async function missingSourcesAdvice(
  { env, envFrom = [] }: DeployOptions,
  namespace: string,
  cluster: Cluster,
): Promise<string | undefined> {
  const keys = variableList(env).map(({ valueFrom }) => ({
    secretRef: valueFrom?.secretKeyRef,
    configMapRef: valueFrom?.configMapKeyRef,
  }));
  const needed = [...envFrom, ...keys].flatMap(({ secretRef, configMapRef }) => {
    const [kind, reference] = secretRef === undefined ? ['ConfigMap', configMapRef] : ['Secret', secretRef];
    return reference === undefined || reference.optional === true ? [] : `${kind} ${reference.name}`;
  });
  if (needed.length === 0) return undefined;
  const object = { apiVersion: 'v1', kind: 'Namespace', metadata: { name: namespace } };
  const isMissing = await cluster.get(object).then((found) => found === undefined, ignoring(403));
  if (isMissing !== true) return undefined;
  const names = [...new Set(needed)].join(', ');
  return `the pods cannot start without ${names} in the namespace ${namespace}, which does not exist yet; run ${cluster.kubectl('create', object)}, and create ${names} there`;
}
