/** Normalises values that the API accepts in files but the types of the builders do not. */
import type { V1StatefulSet } from '../gen/apps/v1.ts';
import type { V1Secret } from '../gen/core/v1.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { kindOf } from '../kinds/kind-of.ts';
import { type Definition, typeOfKind } from '../schema/definitions.ts';
import { anyDefinitionOf } from '../schema/further-definitions.ts';

/**
 * An equivalent object: quantities are strings, Secrets have `data` alone, claim templates name their kind, and a field
 * without a value is left out, as is the namespace of a cluster-scoped object. A key without a value has `''`, as the API server stores it.
 */
export function asTyped(object: KubeObject): KubeObject {
  const { apiVersion, kind } = object;
  const { metadata, ...rest } = typed(object, typeOfKind(apiVersion, kind)) as KubeObject;
  const { namespace, ...others } = metadata;
  const isPlaced = namespace !== undefined && kindOf(apiVersion, kind)?.namespaced !== false;
  const whole: KubeObject = { ...rest, metadata: isPlaced ? { namespace, ...others } : others };
  if (whole.apiVersion === 'v1' && whole.kind === 'Secret') return withoutStringData(whole);
  return whole.apiVersion === 'apps/v1' && whole.kind === 'StatefulSet' ? withKindOfClaims(whole) : whole;
}

const claimIdentity = { apiVersion: 'v1', kind: 'PersistentVolumeClaim' };

/** The API server sets it if a file omits it. */
function withKindOfClaims(object: KubeObject & Pick<V1StatefulSet, 'spec'>): KubeObject {
  const claims = object.spec?.volumeClaimTemplates;
  if (!Array.isArray(claims)) return object;
  const volumeClaimTemplates = claims.map((claim) => ({ ...claimIdentity, ...claim }));
  return Object.assign({ ...object }, { spec: { ...object.spec, volumeClaimTemplates } });
}

/** The API server stores `stringData` in `data`. */
function withoutStringData(secret: KubeObject & Pick<V1Secret, 'data' | 'stringData'>): KubeObject {
  const { stringData = {}, ...rest } = secret;
  const entries = Object.entries(stringData);
  if (entries.length === 0 || entries.some(([, text]) => typeof text !== 'string')) return secret;
  const written = entries.map(([key, text]) => [key, Buffer.from(text).toString('base64')] as const);
  return Object.assign(rest, { data: { ...rest.data, ...Object.fromEntries(written) } });
}

function typed(value: unknown, type: string): unknown {
  if (type === 'q' && typeof value === 'number') return String(value);
  if (typeof value !== 'object' || value === null) return value;
  if ((type === '{s' || type === '{y') && !Array.isArray(value))
    return Object.fromEntries(Object.entries(value).map(([key, text]) => [key, text ?? '']));
  if (Array.isArray(value)) return type.startsWith('[') ? value.map((item) => typed(item, type.slice(1))) : value;
  const fields = anyDefinitionOf(type)?.fields;
  if (fields === undefined && !type.startsWith('{')) return value;
  const entries = Object.entries(value).filter(([name, field]) => !isUnset(field, name, fields));
  return Object.fromEntries(
    entries.map(([name, field]) => [name, typed(field, fields?.get(name)?.type ?? type.slice(1))]),
  );
}

/** Builder calls reject empty names and zero durations, which charts write for values that were not set. */
function isUnset(field: unknown, name: string, fields: Definition['fields'] | undefined): boolean {
  if (field === null) return fields !== undefined;
  return (field === '' || field === 0) && name !== 'value' && fields?.get(name)?.omitsZero === true;
}
