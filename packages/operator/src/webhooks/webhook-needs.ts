/** Which webhooks an operator has. Every operator loads this file; the rest of the folder loads only if it finds any. */
import type { VersionConversion } from '@k8sop/builders/crd';
import {
  type AnyKind,
  type ControllerSpec,
  type InformerRegistry,
  type KubeClient,
  type ManagerOptions,
  RuntimeError,
} from '@k8sop/runtime';
import type { Election } from '../leader-election/election.ts';
import type { AdmissionHandlers } from './admission-handlers.ts';

/** A kind that `customResource()` made. */
export interface DefinedKind extends AnyKind {
  readonly conversions?: Readonly<Record<string, VersionConversion>>;
  crd(): { toJSON(): unknown };
}

export type WebhookSpec = ControllerSpec & AdmissionHandlers;

/** The parts of the running operator that handlers read. They start after the listener. */
export interface OperatorAccess {
  readonly client: KubeClient;
  readonly informers: InformerRegistry;
}

/** Webhooks that are being served, as the running operator sees them. */
export interface RunningWebhooks extends AsyncDisposable {
  /** Gives handlers the operator's client and caches. Handlers that read neither do not wait for this. */
  attach(operator: OperatorAccess): void;
  /** For an operator that has no election: webhooks need two replicas. */
  readonly election?: Election;
  readonly serving?: ManagerOptions['serving'];
}

function isDefinedKind(kind: AnyKind): kind is DefinedKind {
  return typeof (kind as Partial<DefinedKind>).crd === 'function';
}

/** The kinds whose CRDs the operator installs. */
export function definedKinds(specs: readonly ControllerSpec[]): readonly DefinedKind[] {
  const kinds = specs.flatMap((spec) => [spec, ...spec.owns, ...spec.watches].map(({ kind }) => kind));
  return [...new Set(kinds)].filter(isDefinedKind);
}

/** Those of them that have `up` and `down`. */
export function convertedKinds(specs: readonly ControllerSpec[]): readonly DefinedKind[] {
  return definedKinds(specs).filter(({ conversions }) => conversions !== undefined);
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
