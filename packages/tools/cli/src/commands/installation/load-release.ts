/** Loads the operator's module with the variables of its pods, including those from Secrets and ConfigMaps. */
import type { KubeObject, Manifests } from '@k8sop/builders';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { DeployOptions } from '@k8sop/operator';
import {
  environmentOf,
  type Finder,
  type OperatorNeeds,
  operatorNeeds,
  permissionWarnings,
  type PodEnvironment,
  SecretMask,
} from '@k8sop/operator/internal/plan';
import { forbiddenCallWarnings } from '../permission-check.ts';
import { CommandError } from '../command-error.ts';
import { messageOf } from '../command.ts';
import { literalVariables, loadWithEnvironment, variableList, withEnvironment } from '../manifest-options.ts';
import { HandlerProcess } from '../plan/handler-process.ts';
import { type Cluster, ignoring } from './cluster.ts';
import { missingSourcesAdvice } from './missing-sources.ts';

/**
 * Returns the operator's kinds, a check of its role, and a function that makes the manifests for an image. The module also sees the user's shell, and lacks
 * the variables that depend on its own namespace, so a second load checks that the pods would watch the same.
 * @throws CommandError `MODULE_INVALID`
 */
export async function loadManifests(
  file: string,
  options: DeployOptions,
  cluster: Cluster,
  allowRead: readonly string[] = [],
): Promise<{
  kinds: OperatorNeeds['kinds'];
  /** Only for a deploy: returns the warnings, also of each call that the declarations do not allow. */
  checkRole: () => Promise<readonly string[]>;
  manifestsFor: (image: string | undefined) => Promise<Manifests>;
}> {
  const { envFrom = [], namespace = options.name } = options;
  const env = variableList(options.env).filter(
    ({ valueFrom }) => valueFrom?.secretKeyRef ?? valueFrom?.configMapKeyRef,
  );
  // Only the module knows its default namespace, and it cannot be loaded twice.
  const { variables, objects, unresolved } = await resolved({ env, envFrom }, { namespace }, cluster);
  const inPod = <T>(work: () => Promise<T>): Promise<T> => withEnvironment(variables, options, work);
  const operator = await inPod(() => loadWithEnvironment(file, options)).catch(async (cause: unknown) => {
    const mask = new SecretMask();
    for (const object of objects) mask.addObject(object);
    const why =
      namespace === undefined
        ? 'pass --name or --namespace, so that the command can read them; before a first deploy, create that namespace and them'
        : ((await missingSourcesAdvice(options, namespace, cluster)) ??
          `the command could not read them in the namespace ${namespace}`);
    const hint = `\nThe module was loaded without the pods' variables from Secrets and ConfigMaps (--env-from); ${why}. A placeholder in your shell works too.`;
    throw new CommandError('MODULE_INVALID', mask.text(messageOf(cause)) + (unresolved.size === 0 ? '' : hint));
  });
  const inShell = await inPod(() => operatorNeeds(operator, options));
  const needsWith = async (given: Readonly<Record<string, string>>): Promise<OperatorNeeds | undefined> => {
    const guard = { allowRead, mask: new SecretMask(), onProgress() {}, signal: cluster.signal };
    await using loaded = new HandlerProcess({ file, env: given, deploy: options }, guard);
    return await loaded.needs().catch(() => undefined); // the plan reports a module that fails there
  };
  const ofPods = await podVariables(options, inShell.workload, cluster);
  const inPods = ofPods && (await needsWith(ofPods));
  if (unresolved.size === 0 && !sameJson(inPods, inShell)) {
    const withoutShell = await needsWith({ ...inheritedVariables(), ...variables, ...literalVariables(options.env) });
    if (withoutShell !== undefined && !sameJson(withoutShell, inShell)) {
      const message = `a variable of your shell changes the name, the kinds or the namespaces of ${file}, but the pods would not get it; unset it, or put it into env of k8sop.config.ts`;
      throw new CommandError('MODULE_INVALID', message);
    }
  }
  if (inPods !== undefined && !sameJson(inPods, inShell)) {
    throw new CommandError(
      'MODULE_INVALID',
      `${file} has another name, other kinds or other namespaces with the variables of its pods, so the RBAC of this release does not fit them; let only literal values in env of k8sop.config.ts decide those`,
    );
  }
  if (unresolved.size > 0 && namespace !== undefined) {
    cluster.session.warn(
      `${file} was loaded without the variables that the command cannot read: ${[...unresolved.keys()].join(', ')}`,
    );
  }
  return {
    kinds: inShell.kinds,
    checkRole: async () => [
      ...permissionWarnings(operator),
      ...(await inPod(async () => forbiddenCallWarnings(file, operator))),
    ],
    manifestsFor: (image) => inPod(() => operator.manifests({ ...options, ...(image === undefined ? {} : { image }) })),
  };
}

/** The variables of the shell that the pods have too. */
function inheritedVariables(): Record<string, string> {
  const { POD_NAME = 'operator-0', POD_NAMESPACE, NODE_ENV } = process.env;
  return { POD_NAME, ...(POD_NAMESPACE && { POD_NAMESPACE }), ...(NODE_ENV && { NODE_ENV }) };
}

/** The variables as the kubelet sets them. Undefined if the command cannot know them all. */
async function podVariables(
  { env, envFrom }: DeployOptions,
  workload: OperatorNeeds['workload'],
  cluster: Cluster,
): Promise<PodEnvironment['variables'] | undefined> {
  const own = variableList({
    POD_NAME: `${workload.name}-0`,
    POD_NAMESPACE: workload.namespace,
    NODE_ENV: 'production',
  });
  const { variables, unresolved } = await resolved({ env: [...own, ...variableList(env)], envFrom }, workload, cluster);
  return unresolved.size === 0 ? variables : undefined;
}

function resolved(
  container: object,
  metadata: { readonly namespace: string | undefined },
  cluster: Cluster,
): Promise<PodEnvironment> {
  const { namespace } = metadata;
  const find: Finder = async ({ apiVersion, kind }, name) => {
    const found =
      namespace && (await cluster.get({ apiVersion, kind, metadata: { name, namespace } }).catch(ignoring(403)));
    return found ? [found] : [];
  };
  const workload = { metadata, spec: { template: { spec: { containers: [container] } } } };
  return environmentOf(workload as unknown as KubeObject, find);
}
