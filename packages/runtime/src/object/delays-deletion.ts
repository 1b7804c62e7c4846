import { asJson, type KubeObject } from './kube-object.ts';

/**
 * Whether the deletion of an object is delayed by finalizers (a Namespace also has `spec.finalizers`) or a grace
 * period.
 */
export function delaysDeletion(object: KubeObject): boolean {
  const { deletionGracePeriodSeconds = 0, finalizers = [] } = object.metadata;
  const { finalizers: ofNamespace = [] } = Object(object.kind === 'Namespace' && asJson(object)['spec']) as {
    readonly finalizers?: readonly string[];
  };
  return deletionGracePeriodSeconds > 0 || finalizers.length > 0 || ofNamespace.length > 0;
}
