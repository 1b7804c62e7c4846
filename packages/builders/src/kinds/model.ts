/** The types that `from()` accepts beside manifests: models of `@kubernetes/client-node`, and templates that a CRD embeds. */
import type { KubeObject, ObjectMeta } from './kind.ts';

/** `T`, in which `apiVersion`, `kind` and `metadata` are optional at any depth, and a time may be a `Date`. */
export type Model<T> = T extends KubeObject
  ? ModelFields<Omit<T, keyof KubeObject>> & OptionalIdentity
  : T extends string | number | boolean
    ? T
    : T extends object
      ? ModelFields<T>
      : T;

interface OptionalIdentity {
  readonly apiVersion?: string;
  readonly kind?: string;
  readonly metadata?: ModelFields<ObjectMeta>;
}

type ModelFields<T> = {
  [Field in keyof T]: Field extends TimeField
    ? T[Field] | Date
    : Field extends 'disruptedPods'
      ? Record<string, string | Date>
      : Model<T[Field]>;
};

type TimeField = 'time' | `${string}${'Time' | 'Timestamp' | 'At'}`;
