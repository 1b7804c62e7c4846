/** Which webhooks an operator has. Every operator loads this file; the rest of the folder loads only if it finds any. */
import type { VersionConversion } from '@k8sop/builders/crd';
import { type AnyKind, type ControllerSpec, RuntimeError } from '@k8sop/runtime';
import type { AdmissionHandlers } from './admission-handlers.ts';

/** A kind that `customResource()` made. */
export interface DefinedKind extends AnyKind {
  readonly conversions?: Readonly<Record<string, VersionConversion>>;
  crd(): { toJSON(): unknown };
}

export type WebhookSpec = ControllerSpec & AdmissionHandlers;

export function isDefinedKind(kind: AnyKind): kind is DefinedKind {
  return typeof (kind as Partial<DefinedKind>).crd === 'function';
}

/** The kinds with `up` and `down` whose CRDs the operator installs. */
export function convertedKinds(specs: readonly ControllerSpec[]): readonly DefinedKind[] {
  const kinds = specs.flatMap((spec) => [spec, ...spec.owns, ...spec.watches].map(({ kind }) => kind));
  return [...new Set(kinds)].filter(isDefinedKind).filter(({ conversions }) => conversions !== undefined);
}

export function hasAdmission({ validators, defaulters }: AdmissionHandlers): boolean {
  return validators !== undefined || defaulters !== undefined;
}

export function hasWebhooks(specs: readonly WebhookSpec[]): boolean {
  return specs.some(hasAdmission) || convertedKinds(specs).length > 0;
}

/** @throws RuntimeError `OPTION_INVALID` unless `call` may add `handler` to an operator of `kind`. */
export function assertAdmissible(kind: AnyKind, handler: unknown, call: string): void {
  if (typeof handler !== 'function') throw new RuntimeError('OPTION_INVALID', `${call}: pass a function`);
  if (isDefinedKind(kind)) return;
  const message = `${call}: ${kind.kind} was not made by customResource(); admission covers only the operator's own kinds`;
  throw new RuntimeError('OPTION_INVALID', message);
}
