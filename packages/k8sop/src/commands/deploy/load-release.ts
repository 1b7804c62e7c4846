/** Loads the operator's module with the variables of its pods, including those from Secrets and ConfigMaps. */
import type { KubeObject, Manifests } from '@k8sop/builders';
import type { DeployOptions } from '@k8sop/operator';
import { environmentOf, type Finder, SecretMask } from '@k8sop/operator/plan';
import { CommandError } from '../command-error.ts';
import { messageOf } from '../command.ts';
import { loadWithEnvironment, variableList, withEnvironment } from '../manifest-options.ts';
import { type Cluster, ignoring } from './cluster.ts';

/** Returns a function that makes the manifests for an image. @throws CommandError `MODULE_INVALID` */
export async function loadManifests(
  file: string,
  options: DeployOptions,
  cluster: Cluster,
): Promise<(image: string | undefined) => Promise<Manifests>> {
  const { envFrom = [], namespace = options.name } = options;
  const env = variableList(options.env).filter(
    ({ valueFrom }) => valueFrom?.secretKeyRef ?? valueFrom?.configMapKeyRef,
  );
  // Only the module knows its default namespace, and it cannot be loaded twice.
  const find: Finder = async ({ apiVersion, kind }, name) => {
    const found =
      namespace && (await cluster.get({ apiVersion, kind, metadata: { name, namespace } }).catch(ignoring(403)));
    return found ? [found] : [];
  };
  const sources = { metadata: { namespace }, spec: { template: { spec: { containers: [{ env, envFrom }] } } } };
  const { variables, objects, unresolved } = await environmentOf(sources as unknown as KubeObject, find);
  const inPod = <T>(work: () => Promise<T>): Promise<T> => withEnvironment(variables, options, work);
  const operator = await inPod(() => loadWithEnvironment(file, options)).catch((cause: unknown) => {
    const mask = new SecretMask();
    for (const object of objects) mask.addObject(object);
    const why =
      namespace === undefined
        ? 'pass --name or --namespace, so that the command can read them'
        : `the command could not read them in the namespace ${namespace}`;
    const hint = `\nThe module was loaded without the pods' variables from Secrets and ConfigMaps (--env-from); ${why}. A placeholder in your shell works too.`;
    throw new CommandError('MODULE_INVALID', mask.text(messageOf(cause)) + (unresolved.size === 0 ? '' : hint));
  });
  return (image) => inPod(() => operator.manifests({ ...options, ...(image === undefined ? {} : { image }) }));
}
