/** Which webhooks an operator has. Every operator loads this file; the code that serves them loads only if it finds any. */
import {
  type ControllerSpec,
  type DefinedKind,
  definedKinds,
  type HostOptions,
  isDefinedKind,
} from '@k8sop/runtime/internal';
import type { Informer, KubeClient, KubeObject, ResourceKind, SharedInformers } from '@k8sop/runtime';
import type { Defaulter, Validator } from './admission-handlers.ts';
import type { AdmissionRule } from './admission-rule.ts';

/** The admission handlers of one controller, in the order of the calls. */
export interface AdmissionHandlers {
  readonly validators?: readonly Validator<ResourceKind>[];
  readonly defaulters?: readonly Defaulter<ResourceKind>[];
  readonly rules?: readonly AdmissionRule[];
}

export type WebhookSpec = ControllerSpec & AdmissionHandlers;

/** The parts of the running operator that handlers read. They start after the listener. */
export interface OperatorAccess {
  readonly client: KubeClient;
  readonly informers: SharedInformers;
  /** By the name of a controller, the informers of the kinds that it reconciles, owns or watches. */
  readonly ownInformers: ReadonlyMap<string, readonly Informer<KubeObject>[]>;
}

/** Webhooks that are being served, as the running operator sees them. */
export interface RunningWebhooks extends AsyncDisposable {
  /** Gives handlers the operator's client and caches. Handlers that read neither do not wait for this. */
  attach(operator: OperatorAccess): void;
  readonly serving?: HostOptions['serving'];
}

/** Whether the controller has `.validate(fn)` or `.defaults(fn)` for a kind whose CRD it installs. */
export function hasOwnAdmission({ kind, validators, defaulters }: WebhookSpec): boolean {
  return isDefinedKind(kind) && (validators ?? defaulters) !== undefined;
}

export function hasWebhooks(specs: readonly WebhookSpec[]): boolean {
  const hasHandlers = ({ validators, defaulters, rules }: WebhookSpec): boolean =>
    (validators ?? defaulters ?? rules) !== undefined;
  return specs.some(hasHandlers) || convertedKinds(specs).length > 0;
}

/** The kinds whose CRDs the operator installs, and that have `up` and `down`. */
export function convertedKinds(specs: readonly ControllerSpec[]): readonly DefinedKind[] {
  return definedKinds(specs).filter(({ conversions }) => conversions !== undefined);
}
