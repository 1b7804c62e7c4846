/** Looks a built-in kind up by apiVersion and kind. */
import { builtInKinds } from '../gen/kind-tokens.ts';
import type { Kind, KubeObject } from './kind.ts';

let byName: ReadonlyMap<string, readonly Kind<KubeObject>[]> | undefined;

/** The built-in kind of that apiVersion and kind, or undefined for custom resources and kinds of other releases. */
export function kindOf(apiVersion: string, kind: string): Kind<KubeObject> | undefined {
  byName ??= Map.groupBy(builtInKinds, (known) => known.kind);
  return byName.get(kind)?.find((known) => known.apiVersion === apiVersion);
}

/** Whether Kubernetes does not define the kind. A Gateway is a custom resource, although its group ends in `k8s.io`. */
export function isCustom({ apiVersion, kind }: Pick<KubeObject, 'apiVersion' | 'kind'>): boolean {
  return kindOf(apiVersion, kind) === undefined;
}
