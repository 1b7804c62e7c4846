/** The options of the declarations. The compiler finds an unknown one only in a literal, and an ignored option narrows nothing. */
import { RuntimeError } from '@k8sop/runtime';
import type { OwnedKind, WatchedKind } from '@k8sop/runtime/internal';
import type { UseOptions } from './operator-settings.ts';

/** A record, so that the compiler misses an option that is not listed. */
type Names<Options> = Readonly<Record<keyof Options, true>>;

export const ownedOptions: Names<OwnedKind> = {
  kind: true,
  deletable: true,
  labels: true,
  metadataOnly: true,
  optional: true,
  where: true,
};

export const cacheOptions: Names<Omit<WatchedKind, 'kind' | 'map' | 'where'>> = {
  labels: true,
  metadataOnly: true,
  namespaces: true,
  optional: true,
};

export const watchOptions: Names<Omit<WatchedKind, 'kind' | 'map'>> = { ...cacheOptions, where: true };

export const useOptions: Names<UseOptions> = { names: true, subresource: true };

/** @throws RuntimeError `OPTION_INVALID` */
export function assertOptions(call: string, options: object, known: object): void {
  const unknown = Object.keys(options).find((name) => !Object.hasOwn(known, name));
  if (unknown === undefined) return;
  throw new RuntimeError('OPTION_INVALID', `${call} has no option ${unknown}; it has ${Object.keys(known).join(', ')}`);
}
