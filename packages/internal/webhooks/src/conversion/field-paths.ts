/** The paths that server-side apply sees in an object and in an entry of `managedFields`, as digests. */
import { hash } from 'node:crypto';
import type { StructuralSchema, VersionContent } from '@k8sop/builders/crd';
import { statusRemainderField } from '@k8sop/builders/internal/crd';
import { isObject } from '@k8sop/builders/internal';
import { stringify } from 'safe-stable-stringify';
import { conversionFailureOf } from '../conversion-annotations.ts';
import { memberOf, objectFrom, parseJson } from '../json-object.ts';
import { fieldSchema } from './remainder.ts';
import type { Version, VersionedObject } from './version.ts';

export type Entry = NonNullable<VersionedObject['metadata']['managedFields']>[number];

/** A path is the name of a version, or the digest of a path and an element of `fieldsV1`. */
export function child(path: string, element: string): string {
  return hash('sha256', `${path} ${element}`).slice(0, 12);
}

/** The digests of the object's paths; none if its conversion failed. */
export function pathsOf(object: VersionedObject, version: Version): readonly string[] {
  if (conversionFailureOf(object) !== undefined) return [];
  const paths = [version.name];
  select(object, version, (path) => paths.push(path) > 0);
  return paths;
}

/** An item of a list or map is foreign to an entry that owns fields in it, but not the item itself. */
type Extent = 'all' | 'to foreign items' | 'into foreign items';

/** Includes the ancestors of each path. */
export function pathsOfEntry({ fieldsV1 }: Entry, version: Version, extent: Extent = 'all'): readonly string[] {
  const below = (node: object, schema: StructuralSchema | undefined, path: string, isAll: boolean): readonly string[] =>
    Object.entries(node).flatMap(([element, inner]) => {
      if (element === '.' || !isObject(inner)) return [];
      const [isField, name] = [element.startsWith('f:'), element.slice(2)];
      const at = child(path, isField ? element : element.slice(0, 2) + stringify(parseJson(name)));
      const isItem = !isField || memberOf(schema?.properties, name) === undefined;
      const isForeign = isItem && !('.' in inner) && Object.keys(inner).length > 0;
      const enters = isAll || (isForeign && extent === 'into foreign items');
      const inside = below(inner, isField ? fieldSchema(schema, name) : schema?.items, at, enters);
      return isAll || isForeign || inside.length > 0 ? [at, ...inside] : [];
    });
  const parts = objectFrom(['f:spec', 'f:status'], (part) => memberOf(fieldsV1, part));
  return below(parts, version.installedSchema(), version.name, extent === 'all');
}

/**
 * The spec and status with the paths that `keeps` accepts. Before the items of a list, it is asked for the list's path with `[]`, and
 * the list stays whole if it declines: a pod that does not know the list's keys marks no items.
 */
export function select(
  { spec, status }: VersionContent,
  version: Version,
  keeps: (path: string, isLeaf?: boolean) => boolean,
): VersionContent {
  const visit = (
    value: unknown,
    schema: StructuralSchema | undefined,
    path: string,
    keys: readonly string[] = [],
  ): unknown => {
    if (isAtomic(value, schema)) return value;
    if (isObject(value)) {
      return objectFrom(Object.keys(value), (name) => {
        const [member, at] = [value[name], child(path, `f:${name}`)];
        if (keys.includes(name) || name === statusRemainderField) return member;
        const inner = fieldSchema(schema, name);
        return member !== undefined && keeps(at, isAtomic(member, inner)) ? visit(member, inner, at) : undefined;
      });
    }
    const { 'x-kubernetes-list-type': type, 'x-kubernetes-list-map-keys': names = [] } = schema ?? {};
    if (!keeps(`${path}[]`) || !Array.isArray(value)) return value;
    return value.flatMap((item: unknown) => {
      const at = child(
        path,
        type === 'set' ? `v:${stringify(item)}` : `k:${stringify(objectFrom(names, (name) => memberOf(item, name)))}`,
      );
      return keeps(at) ? [type === 'set' ? item : visit(item, schema?.items, at, names)] : [];
    });
  };
  return {
    spec: undefined,
    status: undefined,
    ...(visit({ spec, status }, version.installedSchema(), version.name) as VersionContent),
  };
}

function isAtomic(value: unknown, schema: StructuralSchema | undefined): boolean {
  if (isObject(value)) return schema?.['x-kubernetes-map-type'] === 'atomic';
  return (schema?.['x-kubernetes-list-type'] ?? 'atomic') === 'atomic';
}
