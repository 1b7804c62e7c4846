/** Shows how this server, or a CRD in it, would treat objects that are stored already, without a server. */
import { describeFieldError } from './rest/reply/status-error.ts';
import { defaultBuiltin } from './schema/builtin/kind-defaults.ts';
import { builtinSchema } from './schema/bundle.ts';
import { compileCrd } from './schema/crd-model.ts';
import { decodeTyped } from './schema/decode-typed.ts';
import type { JsonObject } from './store/kube-object.ts';

/** A stored object as the server would return it, and its validation errors. */
export interface SchemaReading<T> {
  /** The object as the API server returns it: pruned and defaulted. */
  readonly object: T;
  /** Why the schema rejects the object, one entry per field, in the wording of Kubernetes. */
  readonly errors: readonly string[];
}

/**
 * Returns a function that reads an object by the schema of its own `apiVersion` in `crd`. That function returns undefined for
 * a version that the CRD does not have.
 */
export function schemaReader(
  crd: object,
): <T extends { readonly apiVersion: string }>(stored: T) => SchemaReading<T> | undefined {
  const schemas = compileCrd(crd as JsonObject).versions[0]?.schemas;
  return (stored) => {
    const schema = schemas?.get(stored.apiVersion);
    if (schema === undefined) return undefined;
    const decoded = schema.decode(stored as JsonObject);
    if (!decoded.ok) return { object: stored, errors: [decoded.message] };
    const object = schema.applyDefaults(decoded.value);
    const errors = schema.validate(object).map((error) => `${error.path}: ${describeFieldError(error)}`);
    return { object: object as unknown as typeof stored, errors };
  };
}

/**
 * An object that another version of Kubernetes has stored, as this version reads it after an upgrade: in its serialization, and with its
 * defaults. Returns an object that is not built in, or does not decode, unchanged.
 */
export function readBuiltin<T extends { readonly apiVersion: string; readonly kind: string }>(stored: T): T {
  const [version = '', group = ''] = stored.apiVersion.split('/').reverse();
  const node = builtinSchema(group, version, stored.kind);
  const decoded = node && decodeTyped(stored as JsonObject, node);
  return decoded?.ok === true ? (defaultBuiltin(decoded.value, group, stored.kind) as unknown as T) : stored;
}
