/** Prunes unknown fields, reports them in warnings or errors, and fills defaults. */
import { findDuplicateKeys } from '../../codec/duplicate-keys.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { badRequest, internalError, StatusError } from '../reply/status-error.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { emptiedField } from './emptied-field.ts';
import { foldStringData } from './kind-rules.ts';
import type { WriteOptions } from './write-options.ts';

export interface DecodedObject {
  readonly object: KubeObject;
  /** Warnings about unknown and duplicate fields. */
  readonly warnings: string[];
}

export interface ShapeOptions extends Pick<WriteOptions, 'fieldValidation' | 'emptied'> {
  /**
   * The object is the result of an apply. Kubernetes then keeps a `null` that the schema doesn't allow, which it drops
   * from a request body, and returns 500 instead of 400 for a value that it can't decode.
   */
  readonly isApplied?: boolean;
}

/**
 * @param text The raw document, to find duplicate fields; absent for patches.
 * @throws StatusError 400 for a field of the wrong type, and under Strict for unknown and duplicate fields (422 where
 * the object is the outcome of a patch).
 */
export function conformToSchema(
  served: ServedResource,
  object: KubeObject,
  text: string | undefined,
  options: ShapeOptions,
): DecodedObject {
  const { rules } = served;
  if (rules === undefined) return { object, warnings: [] };
  options.emptied = emptiedField(served, object, options.isApplied);
  const decoded = rules.decode(object);
  const patched = text === undefined ? object : undefined;
  if (!decoded.ok) {
    throw options.isApplied === true
      ? conversionError(object, decoded.message)
      : decodeError(served, decoded.message, patched);
  }
  const strictErrors = options.fieldValidation === 'Ignore' ? [] : strictErrorsOf(text, decoded.unknownFields);
  if (options.fieldValidation === 'Strict' && strictErrors.length > 0) {
    throw decodeError(served, `strict decoding error: ${strictErrors.join(', ')}`, patched);
  }
  return { object: withDefaults(served, decoded.value, options.isApplied), warnings: strictErrors };
}

/** Applies defaults to a decoded object. */
export function withDefaults(served: ServedResource, decoded: JsonObject, keepsNulls = false): KubeObject {
  const { rules, info } = served;
  const shaped = rules?.applyDefaults(decoded, keepsNulls) ?? decoded;
  const { apiVersion: _a, kind: _k, metadata, ...rest } = shaped as KubeObject;
  const head =
    served.custom === undefined
      ? { kind: info.kind, apiVersion: served.groupVersion }
      : { apiVersion: served.groupVersion, kind: info.kind };
  const shapedObject = { ...head, metadata, ...rest } as KubeObject;
  return served.qualifiedName === 'secrets' ? foldStringData(shapedObject) : shapedObject;
}

function strictErrorsOf(text: string | undefined, unknownFields: readonly string[]): string[] {
  const duplicates = text === undefined ? [] : findDuplicateKeys(text);
  return [
    ...duplicates.map((path) => `duplicate field "${path}"`),
    ...unknownFields.map((path) => `unknown field "${path}"`),
  ];
}

function decodeError(served: ServedResource, message: string, patched: KubeObject | undefined): StatusError {
  const { kind, version } = served.info;
  if (patched === undefined) {
    return badRequest(`${kind} in version "${version}" cannot be handled as a ${kind}: ${message}`);
  }
  const shown = JSON.stringify(sortedTop(patched));
  const detail = `Invalid value: ${JSON.stringify(shown)}: ${message}`;
  return new StatusError(422, 'Invalid', ` "" is invalid: patch: ${detail}`, {
    causes: [{ reason: 'FieldValueInvalid', message: detail, field: 'patch' }],
  });
}

function conversionError({ apiVersion, kind, metadata }: KubeObject, message: string): StatusError {
  const type = `${apiVersion.includes('/') ? '' : '/'}${apiVersion}, Kind=${kind}`;
  const name = `${metadata.namespace ?? ''}/${metadata.name ?? ''}`;
  const reason = message.startsWith('illegal base64') ? `error decoding from json: ${message}` : message;
  const detail = `unable to convert unstructured object to ${type}: ${reason}`;
  return internalError(`failed to convert new object (${name}; ${type}) to proper version: ${detail}`);
}

/** Go shows the patched document with its top-level fields sorted. */
function sortedTop(object: KubeObject): object {
  return Object.fromEntries(Object.entries(object).toSorted(([a], [b]) => (a < b ? -1 : 1)));
}
