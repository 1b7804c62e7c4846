/**
 * Invariant `last-manifest`: corrects the values of a workload or a Service for which the result of a plain apply depends on earlier
 * applies. Pure.
 *
 * A manifest is corrected only as it is sent or compared. The hash of `manifest-hash.ts` therefore stays that of the author's manifest.
 * No rule changes the request for an object that is stored correctly, because an upgrade would then write every workload.
 */
import { isObject } from '@k8sop/builders/internal';
import { fieldType, podSpecPath } from '@k8sop/builders/internal/schema';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { JsonObject, JsonValue, KubeObject } from '../object/kube-object.ts';
import { isLeaf } from './field-set.ts';
import { fieldOf, itemOf, type LiveField, liveRoot } from './live-field.ts';
import { hashToStore, runsOnce } from './manifest-hash.ts';
import type { ApplyRequest } from './object-writer.ts';

const absent: LiveField = { stored: undefined, own: undefined, others: [] };

/** The manifest of `request` as it is sent, if `live` is the existing object. */
export function sentForm<T extends KubeObject>(request: ApplyRequest<T>, live: T | undefined): T {
  const { desired, subresource } = request;
  if (subresource !== undefined) return desired;
  if (fieldType(desired, ['spec']) === '@core.ServiceSpec') return changedAt(desired, ['spec'], withProtocols);
  const path = podSpecPath(desired);
  if (path === undefined) return desired;

  const root = live === undefined ? absent : liveRoot(live, request);
  const livePod = path.reduce(fieldOf, root);
  // Admission may fill in an empty account when it creates a Job or a Pod. Only a stored hash tells that from a changed manifest.
  const mayEmptyAccount = live !== undefined && (!runsOnce(live) || hashToStore(request, live) !== undefined);
  const decidesAccount = (pod: JsonObject): boolean =>
    live !== undefined && setsAccount(pod, livePod, mayEmptyAccount) && !keepsForeignAccount(pod, livePod, request);
  const corrected = changedAt(desired, path, (pod) => ({
    ...pod,
    ...changedItems(pod, livePod, 'containers', sentContainer),
    ...changedItems(pod, livePod, 'initContainers', sentContainer),
    ...changedItems(pod, livePod, 'volumes', withoutDefaultSource),
    ...(decidesAccount(pod) && accountFields(pod, livePod)),
  }));
  return changedAt(corrected, ['spec'], (spec) => withoutEmptiedStructs(spec, fieldOf(root, 'spec')));
}

function sentContainer(container: JsonObject, live: LiveField): JsonObject {
  return withoutEmptiedStructs(withProtocols(container), live);
}

/** The server records a port with `protocol: ''` or `null` under that key, but stores it as TCP. Each later apply would add the port again. */
function withProtocols(holder: JsonObject): JsonObject {
  const { ports } = holder;
  if (!Array.isArray(ports) || !ports.some(hasEmptyProtocol)) return holder;
  const filled = ports.map((port) => (hasEmptyProtocol(port) ? { ...port, protocol: 'TCP' } : port));
  const keys = filled.map((port) => `${port?.port ?? port?.containerPort}/${port?.protocol ?? 'TCP'}`);
  const hasDuplicate = new Set(keys).size < keys.length; // which an apply would reject
  return hasDuplicate ? holder : { ...holder, ports: filled };
}

function hasEmptyProtocol(port: JsonValue): boolean {
  return isObject(port) && (port['protocol'] === '' || port['protocol'] === null);
}

/** The server removes a struct that an apply empties. The next apply would add the `{}` and restart the pods, so it sends `null`. */
function withoutEmptiedStructs(parent: JsonObject, live: LiveField): JsonObject {
  if (live.stored === undefined) return parent;
  const sent = (value: JsonObject, field: LiveField): JsonValue => {
    const isEmpty = Object.values(value).every((member) => member === undefined);
    const wasRemoved = field.stored === undefined && field.own !== undefined && isLeaf(field.own);
    return isEmpty && wasRemoved ? null : withoutEmptiedStructs(value, field);
  };
  return Object.fromEntries(
    Object.entries(parent).map(([name, value]) => [
      name,
      isObject(value) ? sent(value as JsonObject, fieldOf(live, name)) : value,
    ]),
  );
}

/** A volume without a source gets an `emptyDir` that nobody owns. Another source would be invalid beside it, so `null` removes it. */
function withoutDefaultSource(volume: JsonObject, live: LiveField): JsonObject {
  const { stored, own, others } = fieldOf(live, 'emptyDir');
  const hasOtherSource = volume['emptyDir'] === undefined && Object.values(volume).some(isObject);
  const isDefault = own === undefined && sameJson(stored, {});
  // We keep sending a `null` that we own, or a restart would send an apply only to release it.
  const isOurNull = own !== undefined && live.stored !== undefined && stored === undefined;
  return hasOtherSource && others.length === 0 && (isDefault || isOurNull) ? { ...volume, emptyDir: null } : volume;
}

/**
 * Whether the manifest decides the service account without naming one in `serviceAccountName`. It does so if it drops an account that we
 * have applied, empties the name, or uses the deprecated `serviceAccount`. An account that a webhook has set for an omitted name stays.
 */
function setsAccount(pod: JsonObject, live: LiveField, mayEmptyAccount: boolean): boolean {
  const [name, alias] = [fieldOf(live, 'serviceAccountName'), fieldOf(live, 'serviceAccount')];
  if (pod['serviceAccountName']) return false;
  if (pod['serviceAccount']) return true;
  const isOmitted = pod['serviceAccountName'] === undefined && pod['serviceAccount'] === undefined;
  return isOmitted ? (name.own ?? alias.own) !== undefined : mayEmptyAccount;
}

/** An account that another manager has set stays, unless the manifest takes one of its fields from that manager anyway. */
function keepsForeignAccount(
  pod: JsonObject,
  live: LiveField,
  { onConflict }: Pick<ApplyRequest<KubeObject>, 'onConflict'>,
): boolean {
  const conflictsOn = (field: string): boolean => pod[field] !== undefined && fieldOf(live, field).others.length > 0;
  if (onConflict !== 'yield' && ['serviceAccountName', 'serviceAccount'].some(conflictsOn)) return false;
  const [name, alias] = [fieldOf(live, 'serviceAccountName'), fieldOf(live, 'serviceAccount')];
  // An update owns both fields. If it still owns only the alias, we have taken the name from it since.
  return name.others.length > 0 || alias.others.some(({ operation }) => operation === 'Apply');
}

/**
 * The server copies `serviceAccountName` and `serviceAccount` into each other. Nobody owns the copy, so it would outlive the original
 * and restore it. These fields overwrite the copy.
 */
function accountFields(pod: JsonObject, live: LiveField): JsonObject {
  const [name, alias] = [fieldOf(live, 'serviceAccountName'), fieldOf(live, 'serviceAccount')];
  const account = pod['serviceAccount'] ?? '';
  const isStored = live.stored !== undefined && (name.stored || 'default') === (account || 'default');
  if (!isStored) return { serviceAccount: account, ...(name.own === undefined && { serviceAccountName: account }) };
  // We keep sending an alias that we have emptied, or a restart would send an apply only to release it.
  return alias.own !== undefined && alias.stored === undefined ? { serviceAccount: account } : {};
}

/** The field `list` of `pod` with each item changed; no field if `pod` lacks that list. */
function changedItems(
  pod: JsonObject,
  live: LiveField,
  list: string,
  change: (item: JsonObject, live: LiveField) => JsonObject,
): JsonObject {
  const items = pod[list];
  if (!Array.isArray(items)) return {};
  const liveList = fieldOf(live, list);
  return {
    [list]: items.map((item) => (isObject(item) ? change(item as JsonObject, itemOf(liveList, item['name'])) : item)),
  };
}

/** A copy of `value` in which the object at the path is changed, if there is one. */
function changedAt<V>(value: V, [name, ...rest]: readonly string[], change: (held: JsonObject) => JsonObject): V {
  if (!isObject(value)) return value;
  if (name === undefined) return change(value as JsonObject) as V;
  return value[name] === undefined ? value : { ...value, [name]: changedAt(value[name], rest, change) };
}
