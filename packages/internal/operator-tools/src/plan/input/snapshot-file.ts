/**
 * Snapshots on disk. The format is a Kubernetes `List` in JSON with one item per line and a header `k8sop`, so the reader also accepts
 * the output of `kubectl get -o yaml` and `-o json`.
 */
import { createReadStream, createWriteStream } from 'node:fs';
import { readdir, rename, rm, stat } from 'node:fs/promises';
import { join } from 'node:path';
import { pipeline } from 'node:stream/promises';
import { FileError, maxFileMebibytes, maxFileNesting, readText } from '@k8sop/builders/internal/files';
import { nestsDeeperThan } from '@k8sop/builders/internal';
import { type KubeObject, RuntimeError } from '@k8sop/runtime';
import { objectId } from '../identity.ts';
import { type Coverage, type Snapshot, withoutSecretData } from './snapshot.ts';

const formatVersion = 1;
const howToSave = 'write it with k8sop plan --save, or with kubectl get -o yaml --show-managed-fields';
/** A string of Node holds at most 512 MiB. */
const maxJsonMebibytes = 500;
const howToSplit = 'save fewer kinds or namespaces in each file, and pass their folder';
const howToSaveMore =
  'only a whole list in JSON may be larger, so write it with k8sop plan --save, or with kubectl get -o json --show-managed-fields';

interface SnapshotFile {
  readonly k8sop?: { readonly format?: unknown; readonly coverage?: unknown; readonly serverVersion?: unknown };
  readonly items?: unknown;
}

export interface SaveOptions {
  /** Keep the data of Secrets. */
  readonly secrets: boolean;
  readonly signal: AbortSignal;
}

/** Writes the file completely or not at all. Only its owner can read it. @throws RuntimeError `PLAN_FAILED` */
export async function saveSnapshot(file: string, snapshot: Snapshot, { secrets, signal }: SaveOptions): Promise<void> {
  const { source, coverage, serverVersion, objects } = snapshot;
  const header = { format: formatVersion, source, savedAt: new Date().toISOString(), serverVersion, coverage };
  function* lines(): Generator<string> {
    yield `{"apiVersion":"v1","kind":"List","k8sop":${JSON.stringify(header)},"items":[`;
    for (const [index, object] of objects.entries()) {
      yield `${index === 0 ? '' : ','}\n${JSON.stringify(secrets ? object : withoutSecretData(object))}`;
    }
    yield '\n]}\n';
  }
  const partial = `${file}.${process.pid}.partial`;
  try {
    await pipeline(lines(), createWriteStream(partial, { mode: 0o600, flags: 'wx' }), { signal });
    await rename(partial, file);
  } catch (cause) {
    await rm(partial, { force: true }).catch(() => undefined);
    signal.throwIfAborted();
    const { code } = cause as NodeJS.ErrnoException;
    throw new RuntimeError('PLAN_FAILED', `cannot write ${file} (${code}); choose another path`, { cause });
  }
}

/**
 * Reads a file, or all `.yaml`, `.yml` and `.json` files below a directory.
 * @throws RuntimeError `SNAPSHOT_INVALID` naming the file and the fix. The message never quotes a value.
 */
export async function readSnapshot(path: string): Promise<Snapshot> {
  const parts: Snapshot[] = [];
  for (const file of await filesOf(path)) parts.push(await readOne(file));
  const objects = distinct(parts.flatMap((part) => part.objects));
  const recorded = parts.flatMap(({ coverage }) => (coverage === undefined ? [] : [coverage]));
  if (recorded.length === 0) {
    if (objects.length === 0) throw invalid(`${path} has no objects; ${howToSave}`);
    assertManagedFields(path, objects);
  }
  const serverVersion = parts.find((part) => part.serverVersion !== undefined)?.serverVersion;
  return { source: path, serverVersion, objects, coverage: recorded.length === 0 ? undefined : recorded.flat() };
}

/** Without managedFields, server-side apply removes nothing, so a field that the new version omits would look unchanged. */
export function assertManagedFields(source: string, objects: readonly KubeObject[]): void {
  if (objects.length === 0 || objects.some(({ metadata }) => (metadata.managedFields?.length ?? 0) > 0)) return;
  throw invalid(
    `${source} has no managedFields, so the plan could not see removed fields; run kubectl get with --show-managed-fields`,
  );
}

/** `kubectl get all,deployments` and overlapping files repeat objects. The newest copy wins. */
export function distinct(objects: readonly KubeObject[]): readonly KubeObject[] {
  const newest = new Map<string, KubeObject>();
  for (const object of objects) {
    const known = newest.get(objectId(object));
    const isOlder = Number(object.metadata.resourceVersion) < Number(known?.metadata.resourceVersion);
    if (!isOlder) newest.set(objectId(object), object);
  }
  return [...newest.values()];
}

async function filesOf(path: string): Promise<readonly string[]> {
  const found = await stat(path).catch(() => undefined);
  if (found === undefined) throw invalid(`${path} does not exist; ${howToSave}`);
  if (!found.isDirectory()) return [path];
  const names = await readdir(path, { recursive: true });
  const isInput = (name: string): boolean => /\.(ya?ml|json)$/i.test(name) && !/(^|[\\/])\./.test(name);
  return names
    .filter(isInput)
    .sort()
    .map((name) => join(path, name));
}

async function readOne(file: string): Promise<Snapshot> {
  const { k8sop: header, items } = await parse(file);
  if (header !== undefined && header?.format !== formatVersion) {
    throw invalid(`${file} has a snapshot format that this version of k8sop cannot read; save it again`);
  }
  const objects = (items as readonly unknown[]).map((item, index) => checked(item, `${file}: object ${index + 1}`));
  // A few objects, such as default ServiceAccounts, have no managedFields in a cluster either.
  const wasWritten = ({ metadata }: KubeObject): boolean =>
    (metadata.generation ?? metadata.ownerReferences) !== undefined;
  if (header === undefined && objects.some(wasWritten)) assertManagedFields(file, objects);
  const coverage = header?.coverage;
  if (coverage === undefined || (Array.isArray(coverage) && coverage.every(isCoverage))) {
    const serverVersion = typeof header?.serverVersion === 'string' ? header.serverVersion : undefined;
    return { source: file, serverVersion, objects, coverage };
  }
  throw invalid(`${file} has a corrupt header; save it again`);
}

async function parse(file: string): Promise<SnapshotFile> {
  try {
    const text = await readText(createReadStream(file), howToSplit, maxJsonMebibytes);
    return jsonListOf(file, text) ?? { items: await yamlObjectsOf(file, text) };
  } catch (error) {
    if (error instanceof RuntimeError) throw error;
    const cause = error instanceof FileError ? error : (error as Error).cause;
    if (cause instanceof FileError) throw invalid(cause.of(file));
    const { code } = error as NodeJS.ErrnoException;
    if (code !== undefined) throw invalid(`cannot read ${file} (${code})`);
    throw invalid(`${file} is truncated or is not a list of Kubernetes objects; ${howToSave}`);
  }
}

/** Lists in JSON bypass the YAML parser, which is about 50 times slower. Undefined for any other content. */
function jsonListOf(file: string, text: string): SnapshotFile | undefined {
  const json = parseJson(text);
  if (Array.isArray(json?.items) && json.items.every((item) => Object(item).kind !== undefined)) return json;
  if (/^\s*\{.*"k8sop"/s.test(text.slice(0, 100))) throw invalid(`${file} is truncated or corrupt; save it again`);
  return undefined;
}

async function yamlObjectsOf(file: string, text: string): Promise<readonly KubeObject[]> {
  if (Buffer.byteLength(text) > maxFileMebibytes * 2 ** 20)
    throw new FileError(`is larger than the limit of ${maxFileMebibytes} MiB; ${howToSaveMore}`);
  const { parseDocuments } = await import('@k8sop/builders/internal/command');
  return parseDocuments(file, text);
}

function parseJson(text: string): SnapshotFile | undefined {
  try {
    return JSON.parse(text) as SnapshotFile;
  } catch {
    return undefined;
  }
}

function checked(item: unknown, place: string): KubeObject {
  if (nestsDeeperThan(maxFileNesting, item))
    throw invalid(`${place} is nested beyond the limit of ${maxFileNesting} levels; remove it from the file`);
  const { apiVersion, kind, metadata } = Object(item) as Partial<KubeObject>;
  const { name, namespace = '', uid, ownerReferences = [], managedFields = [] } = metadata ?? {};
  const strings = { apiVersion, kind, 'metadata.name': name, 'metadata.namespace': namespace, 'metadata.uid': uid };
  const lists = { 'metadata.ownerReferences': ownerReferences, 'metadata.managedFields': managedFields };
  const [field] =
    Object.entries(strings).find(([, value]) => typeof value !== 'string') ??
    Object.entries(lists).find(([, value]) => !Array.isArray(value) || value.some((one) => Object(one) !== one)) ??
    [];
  if (field === undefined) return item as KubeObject;
  throw invalid(`${place} has no valid ${field}, so it is not a complete copy from a cluster; ${howToSave}`);
}

function isCoverage(value: unknown): value is Coverage {
  const { kind, namespaces, names, result } = Object(value) as Partial<Coverage>;
  return typeof kind === 'string' && Array.isArray(namespaces) && Array.isArray(names) && typeof result === 'string';
}

function invalid(message: string): RuntimeError {
  return new RuntimeError('SNAPSHOT_INVALID', message);
}
