/** The objects that a binding passes to its policy as `params`. The policy is evaluated once for each. */
import { selectorMatches } from '../../schema/builtin/selector-rules.ts';
import { inServedVersion, type ServedResource, storeKey } from '../../rest/resource/served-resource.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import { textAt } from '../../store/read-member.ts';
import type { Cluster } from '../match/admission-request.ts';

/** A policy or binding that can't be used as it is; the failure policy decides. */
export class MisconfiguredPolicy extends Error {}

/** The resource behind `paramKind`. @throws MisconfiguredPolicy */
export function parameterResource(cluster: Cluster, policy: JsonObject): ServedResource | undefined {
  const { paramKind } = policy;
  if (!isJsonObject(paramKind)) return undefined;
  const [apiVersion, kind] = [textAt(paramKind, 'apiVersion'), textAt(paramKind, 'kind')];
  const served = cluster.registry.findKind(apiVersion, kind);
  if (served !== undefined) return served;
  const shown = `${apiVersion.includes('/') ? '' : '/'}${apiVersion}, Kind=${kind}`;
  throw new MisconfiguredPolicy(`failed to find resource referenced by paramKind: '${shown}'`);
}

/**
 * @param namespace Where a parameter is looked for when the binding names no namespace.
 * @returns `undefined` in place of a parameter that the binding doesn't set; an empty list when the policy is skipped.
 * @throws MisconfiguredPolicy
 */
export function parametersOf(
  served: ServedResource | undefined,
  binding: JsonObject,
  namespace: string,
): readonly (KubeObject | undefined)[] {
  const { paramRef } = binding;
  if (served === undefined || !isJsonObject(paramRef)) return [undefined];
  const found = findParameters(served, paramRef, placeOf(served, paramRef, namespace));
  if (found.length === 0 && paramRef['parameterNotFoundAction'] === 'Deny') {
    throw new MisconfiguredPolicy('no params found for policy binding with `Deny` parameterNotFoundAction');
  }
  return found;
}

function placeOf({ info }: ServedResource, reference: JsonObject, namespace: string): string | undefined {
  const given = textAt(reference, 'namespace');
  if (!info.namespaced) {
    if (given === '') return undefined;
    throw new MisconfiguredPolicy('paramRef.namespace must not be provided for a cluster-scoped `paramKind`');
  }
  if (given !== '' || namespace !== '') return given === '' ? namespace : given;
  throw new MisconfiguredPolicy(
    'cannot use namespaced paramRef in policy binding that matches cluster-scoped resources',
  );
}

function findParameters(served: ServedResource, reference: JsonObject, namespace: string | undefined): KubeObject[] {
  const name = textAt(reference, 'name');
  if (name !== '') {
    const entry = served.collection.get(storeKey(namespace, name));
    return entry === undefined ? [] : [inServedVersion(served, entry.object)];
  }
  const found: KubeObject[] = [];
  served.collection.forEach(namespace, ({ object }) => {
    if (selectorMatches(reference['selector'], object.metadata.labels ?? {}))
      found.push(inServedVersion(served, object));
  });
  return found;
}
