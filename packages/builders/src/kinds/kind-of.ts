/** Looks a built-in kind up by apiVersion and kind. */
import { builtInKinds } from '../gen/kind-tokens.ts';
import type { Kind, KubeObject } from './kind.ts';

let byName: ReadonlyMap<string, readonly Kind<KubeObject>[]> | undefined;

/** The built-in kind of that apiVersion and kind, or undefined for custom resources and kinds of other releases. */
export function kindOf(apiVersion: string, kind: string): Kind<KubeObject> | undefined {
  byName ??= Map.groupBy(builtInKinds, (known) => known.kind);
  return byName.get(kind)?.find((known) => known.apiVersion === apiVersion);
}
