/** The differences between two objects, field by field, and their description in a few words. */
import { isObject } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';

/** One field that differs. `before` is absent if the field is added, and `after` is absent if it is removed. */
export interface FieldChange {
  /** Such as `spec.template.spec.containers[app].image`. */
  readonly path: string;
  readonly before?: unknown;
  readonly after?: unknown;
}

type Fields = Readonly<Record<string, unknown>>;
type Keyer = (item: unknown) => unknown;

/** The first of these that identifies every item of a list names the items in paths. */
const listKeys = ['name', 'type', 'mountPath', 'containerPort', 'port'];
const keyers = listKeys.map(
  (key): Keyer =>
    (item) =>
      isObject(item) ? item[key] : undefined,
);
const itself: Keyer = (item) => item;
/** Maps whose entries are reported one by one, even if the map itself is new. */
const openedMap = /(?:^|\.)(?:metadata|labels|annotations|data|status)$/;
const shownFields = 3;
const shownCharacters = 40;

/** The fields that differ. List items are named by their key, if they have one. */
export function fieldChanges(before: unknown, after: unknown, path = ''): FieldChange[] {
  if (sameJson(before, after)) return [];
  const opens = (value: unknown): boolean => isObject(value) || (value === undefined && openedMap.test(path));
  if (opens(before) && opens(after)) {
    const [one = {}, other = {}] = [before, after] as (Fields | undefined)[];
    return differingKeys(one, other).flatMap((key) => fieldChanges(own(one, key), own(other, key), pathTo(path, key)));
  }
  return itemChanges(before ?? [], after ?? [], path) ?? [change(path, before, after)];
}

function differingKeys(one: Fields, other: Fields): readonly string[] {
  const changed = Object.keys(one).filter((key) => !sameJson(one[key], own(other, key)));
  const added = Object.keys(other).filter((key) => !Object.hasOwn(one, key));
  return [...changed, ...added].sort();
}

function own(map: Fields, key: string): unknown {
  return Object.hasOwn(map, key) ? map[key] : undefined;
}

/** Undefined unless both are lists whose items have keys. */
function itemChanges(before: unknown, after: unknown, path: string): FieldChange[] | undefined {
  if (!Array.isArray(before) || !Array.isArray(after) || before.length + after.length === 0) return undefined;
  for (const keyOf of path.endsWith('finalizers') ? [itself] : keyers) {
    const one = itemsByKey(before, keyOf);
    const other = one && itemsByKey(after, keyOf);
    if (one === undefined || other === undefined) continue;
    const keys = [...one.keys()];
    const added = [...other.keys()].filter((key) => !one.has(key));
    const changes = [...keys, ...added].flatMap((key) => fieldChanges(one.get(key), other.get(key), `${path}[${key}]`));
    const orders = [keys.filter((key) => other.has(key)), [...other.keys()].filter((key) => one.has(key))];
    return sameJson(orders[0], orders[1]) ? changes : [...changes, change(`${path} (order)`, orders[0], orders[1])];
  }
  return undefined;
}

/** Undefined unless each item has a key of its own. */
function itemsByKey(list: readonly unknown[], keyOf: Keyer): Map<string | number, unknown> | undefined {
  const items = new Map<string | number, unknown>();
  for (const item of list) {
    const key = keyOf(item);
    if ((typeof key !== 'string' && typeof key !== 'number') || items.has(key)) return undefined;
    items.set(key, item);
  }
  return items;
}

function change(path: string, before: unknown, after: unknown): FieldChange {
  return { path, ...(before === undefined ? {} : { before }), ...(after === undefined ? {} : { after }) };
}

function pathTo(path: string, key: string): string {
  if (!/^[\w-]+$/.test(key)) return `${path}[${JSON.stringify(key)}]`;
  return path === '' ? key : `${path}.${key}`;
}

/** How people refer to fields, applied in this order. */
const shortNames: readonly (readonly [RegExp, string])[] = [
  [
    /^spec\.(?:jobTemplate\.spec\.)?template\.spec\.(?:initC|c)ontainers\[[^\]]*\]\.env\[([^\]]*)\](?:\.value$)?/,
    'env $1',
  ],
  [/^spec\.(?:jobTemplate\.spec\.)?template\.spec\.(?:initC|c)ontainers\[[^\]]*\]\./, ''],
  [/^spec\.template\.spec\./, ''],
  [/^spec\.template\.metadata\.(label|annotation)s(?:\.(.*)|\["(.*)"\])$/, 'pod $1 $2$3'],
  [/^metadata\.(label|annotation)s(?:\.(.*)|\["(.*)"\])$/, '$1 $2$3'],
  [/^metadata\.ownerReferences\[[^\]]*\]/, 'ownerReference'],
  [/^metadata\.finalizers\[(.*)\]$/, 'finalizer $1'],
  [/^status\.conditions\[([^\]]*)\](?:\.status$)?/, 'condition $1'],
  [/^spec\.versions\[([^\]]*)\]\.schema\.openAPIV3Schema\./, '$1 '],
  [/^spec\.versions\[([^\]]*)\]/, 'version $1'],
  [/(?<=^v\w+ (?:.*\.)?)properties\./g, ''],
];

/** Such as `env REGISTRY_URL added, image: shop:1 → shop:2`. Without `values`, objects with different values get the same text. */
export function describeFields(
  fields: readonly FieldChange[],
  { values = true }: { readonly values?: boolean } = {},
): string {
  const phrases = [...new Set(fields.map((field) => describeField(field, values)))];
  const more = phrases.length - shownFields;
  return phrases.slice(0, shownFields).join(', ') + (more > 0 ? ` and ${more} more` : '');
}

/** How people refer to the field at `path`, such as `env REGISTRY_URL`. */
export function fieldName(path: string): string {
  return shortNames.reduce((text, [pattern, short]) => text.replace(pattern, short), path);
}

function describeField({ path, before, after }: FieldChange, values: boolean): string {
  const name = fieldName(path);
  if (before === undefined) return `${name} added`;
  if (after === undefined) return `${name} removed`;
  const [from, to] = values ? withoutCommonPath(before, after).map(shortValue) : [];
  return from !== undefined && to !== undefined && from !== to ? `${name}: ${from} → ${to}` : `${name} changed`;
}

/** `…/db:1` and `…/db:2` for two images of one registry. */
function withoutCommonPath(before: unknown, after: unknown): readonly unknown[] {
  if (typeof before !== 'string' || typeof after !== 'string') return [before, after];
  const common = before.slice(0, before.lastIndexOf('/') + 1);
  const isShared = common.length > 1 && after.startsWith(common);
  return isShared ? [before, after].map((value) => `…/${value.slice(common.length)}`) : [before, after];
}

/** Undefined for a value that does not fit into a summary. */
function shortValue(value: unknown): string | undefined {
  const text = JSON.stringify(value);
  if (typeof value === 'object' || text.length > shownCharacters) return undefined;
  return /^"[^\s"\\]+"$/.test(text) ? text.slice(1, -1) : text;
}
