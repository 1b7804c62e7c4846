/**
 * A Site as a flat map from path to value, with the same paths in every version: `spec/ports/http/port`. Objects, lists and their items
 * have the value `true`. Shares no code with the converter, or with `up` and `down`.
 */
import type { Release, VersionNumber } from './releases.ts';

export type Value = string | number | boolean;
export type Fields = ReadonlyMap<string, Value>;

/** The field that names an item; undefined for the entries of a map. */
const collections: ReadonlyMap<string, string | undefined> = new Map([
  ['spec/ports', 'name'],
  ['spec/rules', 'path'],
  ['status/checks', 'name'],
  ['spec/env', undefined],
  ['spec/zones', undefined],
]);

const requiredFields: Readonly<Record<string, string>> = {
  spec: 'host',
  'spec/tls': 'secret',
  'spec/ports/*': 'port',
  'spec/rules/*': 'port',
  'spec/env/*': 'value',
  'status/checks/*': 'passed',
};

const sinceV2 = new Set('tier public keepDays strict protocol login masked weight url ready reason'.split(' '));
const sinceV3 = new Set(['region', 'cdn', 'mesh', 'edge']);

export const parentOf = (path: string): string => path.slice(0, Math.max(0, path.lastIndexOf('/')));
export const nameOf = (path: string): string => path.slice(path.lastIndexOf('/') + 1);
export const isBelow = (path: string, ancestor: string): boolean => path.startsWith(`${ancestor}/`);
export const isCollection = (path: string): boolean => collections.has(path);
export const isItem = (path: string): boolean => collections.has(parentOf(path));
export const isNamedParent = (path: string): boolean =>
  isCollection(path) || path === 'spec/tls' || !path.includes('/');

export function ancestorsOf(path: string): string[] {
  return path.includes('/') ? [...ancestorsOf(parentOf(path)), parentOf(path)] : [];
}

export function requiredFieldOf(path: string): string | undefined {
  return requiredFields[isItem(path) ? `${parentOf(path)}/*` : path];
}

/** Lists that server-side apply replaces whole. */
export function isAtomic(path: string, version: VersionNumber): boolean {
  return path === 'spec/rules' || (path === 'spec/zones' && version === 1);
}

export function canExpress(version: VersionNumber, release: Release, path: string): boolean {
  const name = nameOf(path);
  if (name === 'legacy' || name === 'debug') return version === 1;
  if (name === 'backup' || name === 'retries') return version >= (release[name] ?? Infinity);
  return version >= (sinceV3.has(name) ? 3 : sinceV2.has(name) || isInGrpcItem(path) ? 2 : 1);
}

/** v1 lacks the list items of this name. */
export function isInGrpcItem(path: string): boolean {
  return path.split('/').includes('grpc');
}

export function where(fields: Fields, keeps: (path: string) => boolean): Map<string, Value> {
  return new Map([...fields].filter(([path]) => keeps(path)));
}

export function childrenOf(fields: Fields, parent: string): string[] {
  return [...fields.keys()].filter((path) => parentOf(path) === parent);
}

/** `{ spec, status }` as a client of `version` writes it. */
export function toJson(fields: Fields, version: VersionNumber, path = ''): Record<string, unknown> {
  const memberOf = (child: string): [string, unknown] => {
    const [name, key, items] = [nameOf(child), collections.get(child), childrenOf(fields, child)];
    if (name === 'host' && version !== 2)
      return version === 1 ? ['domain', fields.get(child)] : ['web', { host: fields.get(child) }];
    if (name === 'url' && version === 3) return ['address', fields.get(child)];
    if (name === 'zones' && version === 1) return [name, items.map(nameOf)];
    if (key !== undefined)
      return [name, items.map((item) => ({ [key]: nameOf(item), ...toJson(fields, version, item) }))];
    return [name, isNamedParent(child) || isItem(child) ? toJson(fields, version, child) : fields.get(child)];
  };
  return Object.fromEntries(childrenOf(fields, path).map(memberOf));
}

export function fromJson({ spec, status }: { readonly spec?: unknown; readonly status?: unknown }): Fields {
  const fields = new Map<string, Value>();
  const renamed: Readonly<Record<string, string>> = { domain: 'host', address: 'url' };
  const add = (path: string, value: unknown): void => {
    if (value === undefined || path === 'status/k8sopConversion') return;
    if (path === 'spec/web') return add('spec/host', (value as { host?: string }).host);
    fields.set(path, typeof value === 'object' ? true : (value as Value));
    if (Array.isArray(value)) {
      const key = collections.get(path);
      for (const item of value) {
        add(`${path}/${key === undefined ? item : item[key]}`, key === undefined ? {} : { ...item, [key]: undefined });
      }
    } else if (typeof value === 'object') {
      for (const [name, member] of Object.entries(value ?? {})) add(`${path}/${renamed[name] ?? name}`, member);
    }
  };
  add('spec', spec);
  add('status', status);
  return fields;
}
