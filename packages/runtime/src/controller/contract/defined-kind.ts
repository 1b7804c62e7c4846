/** The kinds whose CRDs an operator installs. */
import type { VersionConversion } from '@k8sop/builders/crd';
import type { AnyKind } from './context.ts';
import type { ControllerSpec } from './controller-spec.ts';

/** A kind that `customResource()` or `k8sop-manifests types --own` made. */
export interface DefinedKind extends AnyKind {
  readonly conversions?: Readonly<Record<string, VersionConversion>>;
  crd(): { toJSON(): unknown };
}

export function isDefinedKind(kind: AnyKind): kind is DefinedKind {
  return typeof (kind as Partial<DefinedKind>).crd === 'function';
}

/** The kinds whose CRDs the operator installs. */
export function definedKinds(specs: readonly ControllerSpec[]): readonly DefinedKind[] {
  const kinds = specs.flatMap((spec) => [spec, ...spec.owns, ...spec.watches].map(({ kind }) => kind));
  return [...new Set(kinds)].filter(isDefinedKind);
}
