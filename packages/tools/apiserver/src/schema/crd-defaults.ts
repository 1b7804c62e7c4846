/** The defaults of a CustomResourceDefinition, and its `status.storedVersions`. */
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt, textsAt } from '../store/read-member.ts';
import { changeAt, fill } from './builtin/fill.ts';

/** Fills in names, the conversion strategy and webhook ports. */
export function defaultCrd(crd: JsonObject): JsonObject {
  const spec = objectAt(crd, 'spec');
  const names = objectAt(spec, 'names');
  const kind = textAt(names, 'kind');
  const others = kind === '' ? {} : { singular: kind.toLowerCase(), listKind: `${kind}List` };
  const conversion = isJsonObject(spec['conversion'])
    ? changeAt(spec['conversion'], ['webhook', 'clientConfig', 'service'], (service) => fill(service, { port: 443 }))
    : { strategy: 'None' };
  return { ...crd, spec: { ...spec, names: fill(names, others), conversion } };
}

/**
 * The CRD with its storage version among `status.storedVersions`; `old` is the stored CRD in an update. Only a status
 * write removes versions.
 */
export function withStoredVersions(crd: JsonObject, old?: JsonObject): JsonObject {
  const storage = objectsAt(objectAt(crd, 'spec'), 'versions').find((version) => version['storage'] === true)?.['name'];
  const stored = textsAt(objectAt(old ?? crd, 'status'), 'storedVersions');
  if (typeof storage !== 'string' || stored.includes(storage)) return crd;
  return { ...crd, status: { ...objectAt(crd, 'status'), storedVersions: [...stored, storage] } };
}
