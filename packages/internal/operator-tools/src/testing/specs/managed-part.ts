/**
 * Reduces an object to the fields that a client has set. The API server's defaults have no field manager. Pure.
 *
 * A few values are kept although nobody may own them, because they can outlive the manifest that has set them.
 */
import { isObject } from '@k8sop/builders/internal';
import { podSpecPath } from '@k8sop/builders/internal/schema';
import type { KubeObject } from '@k8sop/runtime';

/** A node of `managedFields[].fieldsV1`. */
type FieldSet = { readonly [step: string]: FieldSet | undefined };

/** k8sop writes as these managers to keep the size of a workload, and to add a policy type. A new object has neither entry. */
const helperManagers = ['k8sop-replicas', 'k8sop-policy-types'];

export function managedPart(object: KubeObject): KubeObject {
  const { apiVersion, kind, metadata } = object;
  const { name, namespace, deletionTimestamp, managedFields = [] } = metadata;
  const sets = managedFields
    .filter(({ manager = '' }) => !helperManagers.includes(manager))
    .map(({ fieldsV1 = {} }) => fieldsV1 as FieldSet);
  const owned = sets.length === 0 ? {} : partOf(object, sets);
  const part = withHeadless(withAccount(owned, object, podSpecPath(object)), object) as Partial<KubeObject>;
  return {
    ...part,
    // A manager that has applied `stringData` owns that field, which the server stores as `data`.
    ...(kind === 'Secret' && 'data' in object ? { data: object.data } : {}),
    apiVersion,
    kind,
    metadata: { ...part.metadata, name, namespace, deletionTimestamp },
  } as KubeObject;
}

/** `part` with the account that the pod spec at `path` of `stored` runs as, whichever of the two fields has set it. */
function withAccount(part: unknown, stored: unknown, path: readonly string[] | undefined): unknown {
  if (path === undefined || !isObject(stored)) return part;
  const fields = isObject(part) ? part : {};
  const [name, ...rest] = path;
  if (name !== undefined) return { ...fields, [name]: withAccount(fields[name], stored[name], rest) };
  return { ...fields, serviceAccount: undefined, serviceAccountName: stored['serviceAccountName'] || 'default' };
}

/** `part` with the `clusterIP` of a headless Service. */
function withHeadless(part: unknown, stored: KubeObject & { readonly spec?: unknown }): unknown {
  const { apiVersion, kind, spec } = stored;
  const isHeadless = apiVersion === 'v1' && kind === 'Service' && isObject(spec) && spec['clusterIP'] === 'None';
  if (!isHeadless || !isObject(part)) return part;
  return { ...part, spec: { ...(isObject(part['spec']) && part['spec']), clusterIP: 'None' } };
}

function partOf(value: unknown, sets: readonly FieldSet[]): unknown {
  const members = sets.flatMap((set) => Object.entries(set)).filter(([step]) => step !== '.');
  const select = (part: unknown, isNamed: (step: string) => boolean): unknown => {
    const inner = members.flatMap(([step, set = {}]) => (isNamed(step) ? [set] : []));
    return inner.length === 0 ? undefined : partOf(part, inner);
  };
  if (members.length === 0 || value === undefined) return value;
  if (Array.isArray(value)) return value.map((item) => select(item, (step) => namesItem(step, item)));
  const fields = Object.entries(isObject(value) ? value : {});
  return Object.fromEntries(fields.map(([name, field]) => [name, select(field, (step) => step === `f:${name}`)]));
}

function namesItem(step: string, item: unknown): boolean {
  if (!step.startsWith('k:')) return true;
  return Object.entries(JSON.parse(step.slice(2)) as object).every(([key, value]) => Object(item)[key] === value);
}
