/**
 * Collects the manifests that a module exports for `k8sop-manifests`, also inside objects, arrays, maps, sets and
 * promises. A custom resource yields its CRD. An operator yields its deployment manifests if there is nothing else to
 * print. Helpers, settings, types and tokens of other kinds are ignored. A value that is meant as a manifest but cannot
 * be printed is reported as a problem, never dropped.
 */
import { isBuilderError, type Problem } from '../builder-error.ts';
import type { ManifestsInput } from '../manifests.ts';
import { isOperator, type LoadedModule, loadModule, reasonOf } from './load-module.ts';
import type { RunnableOperator } from './run-interception.ts';

/** How long an exported promise may take. */
const settleLimitMs = 30_000;

/** The exports of a module that matter here. */
export interface ModuleManifests {
  readonly manifests: readonly ManifestsInput[];
  /** Exported functions without parameters: they may return manifests, and are not called. */
  readonly functions: readonly string[];
}

/** The manifests of `file`. @throws Error, naming the file, when it can't be loaded or has none */
export async function exportedManifests(file: string, problems: Problem[]): Promise<ModuleManifests> {
  const loaded = await load(file, problems);
  if (loaded === undefined) return { manifests: [], functions: [] };
  const { exports: module, started } = loaded;
  const before = problems.length;
  const search: Search = {
    seen: new Set(),
    found: [],
    operators: new Set(started),
    reject: (path, message) => void problems.push({ code: 'TYPE', path: `${file} export ${path}`, message }),
  };
  for (const [name, value] of Object.entries(module)) await collect(value, name, search);
  if (search.found.length === 0) {
    for (const operator of search.operators) search.found.push(await operator.manifests());
  }
  const functions = Object.entries(module).flatMap(([name, value]) => (isFactory(value) ? [name] : []));
  if (search.found.length > 0 || problems.length > before) return { manifests: search.found, functions };
  throw new Error(
    `${file} exports no builder, bundle, manifest or custom resource${hint(Object.keys(module), functions)}`,
  );
}

function hint(names: readonly string[], functions: readonly string[]): string {
  if (functions.length > 0) return `; functions are not called: export what ${functions.join(', ')} returns`;
  return names.length === 0 ? '' : ` (it exports ${names.join(', ')})`;
}

async function load(file: string, problems: Problem[]): Promise<LoadedModule | undefined> {
  try {
    return await loadModule(file);
  } catch (error) {
    if (!isBuilderError(error)) throw error;
    problems.push(...error.problems);
    return undefined;
  }
}

interface Search {
  /** Objects already visited: an export may be part of another, and refer to itself. */
  readonly seen: Set<object>;
  readonly found: ManifestsInput[];
  readonly operators: Set<RunnableOperator>;
  readonly reject: (path: string, message: string) => void;
}

async function collect(exported: unknown, path: string, search: Search): Promise<void> {
  const given = isPromise(exported) ? await settled(exported, path, search) : exported;
  if (isOperator(given)) search.operators.add(given);
  const value = crdOf(given);
  if (typeof value !== 'object' || value === null || search.seen.has(value)) return;
  search.seen.add(value);
  if (isManifest(value)) {
    search.found.push(value);
    return;
  }
  if (isTyped(value) && !('plural' in value)) {
    search.reject(path, 'has apiVersion and kind but no metadata');
    return;
  }
  const members = membersOf(value);
  if (members === undefined) {
    if (Object.values(value).some(isManifest)) search.reject(path, wrapperProblem(value));
    return;
  }
  // A list of manifests holds nothing else: one wrong item is a mistake, not a setting.
  const isList = isSequence(value) && members.some(([, member]) => isManifest(member) || isResource(member));
  for (const [name, member] of members) {
    if (isList && (typeof member !== 'object' || member === null)) {
      search.reject(`${path}${name}`, 'is not a builder, bundle or manifest');
    }
    await collect(member, `${path}${name}`, search);
  }
}

/** The members of a plain container, with their path segments; undefined for any other value. */
function membersOf(value: object): readonly (readonly [name: string, value: unknown])[] | undefined {
  if (isSequence(value)) return [...value].map((member, index) => [`[${index}]`, member]);
  if (value instanceof Map) return [...value].map(([key, member]) => [`.${String(key)}`, member]);
  const prototype: unknown = Object.getPrototypeOf(value);
  const isPlain = prototype === Object.prototype || prototype === null;
  return isPlain && !('plural' in value)
    ? Object.entries(value).map(([key, member]) => [`.${key}`, member])
    : undefined;
}

function isSequence(value: object): value is readonly unknown[] | Set<unknown> {
  return Array.isArray(value) || value instanceof Set;
}

function wrapperProblem(value: object): string {
  return `is a ${value.constructor.name} that holds manifests; export them in a plain object, or give it a toJSON()`;
}

function isPromise(value: unknown): value is PromiseLike<unknown> {
  return typeof value === 'object' && value !== null && 'then' in value && typeof value.then === 'function';
}

async function settled(promise: PromiseLike<unknown>, path: string, { reject }: Search): Promise<unknown> {
  const late = Promise.withResolvers<undefined>();
  const timer = setTimeout(() => {
    reject(path, `is a promise that did not settle within ${settleLimitMs / 1000} s`);
    late.resolve(undefined);
  }, settleLimitMs);
  try {
    return await Promise.race([promise, late.promise]);
  } catch (error) {
    reject(path, `is a promise that failed: ${reasonOf(error)}`);
    return undefined;
  } finally {
    clearTimeout(timer);
  }
}

/** The CRD of a custom resource; any other value unchanged. */
function crdOf(value: unknown): unknown {
  return isResource(value) ? value.crd() : value;
}

function isResource(value: unknown): value is { crd: () => unknown } {
  return typeof value === 'object' && value !== null && 'crd' in value && typeof value.crd === 'function';
}

/** Recognised by shape, never by class: `toJSON`, apiVersion with kind and metadata, a List. */
function isManifest(value: unknown): value is ManifestsInput & object {
  if (typeof value !== 'object' || value === null || value instanceof Date || value instanceof URL) return false;
  if ('toJSON' in value && typeof value.toJSON === 'function') return true;
  return isTyped(value) && ('metadata' in value || (value.kind === 'List' && 'items' in value));
}

function isTyped(value: object): value is { readonly apiVersion: unknown; readonly kind: unknown } {
  return 'apiVersion' in value && 'kind' in value;
}

/** A function that could be `() => manifests(…)`; classes and functions with parameters could not. */
function isFactory(value: unknown): boolean {
  return typeof value === 'function' && value.length === 0 && !/^class\b/.test(Function.prototype.toString.call(value));
}
