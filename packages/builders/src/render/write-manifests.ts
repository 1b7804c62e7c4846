/** Writes one file per object. The only file of the library that touches the disk. */
import { installRank } from '../install-order.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { groupOf } from '../syntax/api-group.ts';

/** Writes `objects` into `directory`, which is created; returns the paths. */
export async function writeManifests(
  directory: string,
  extension: string,
  objects: readonly KubeObject[],
  render: (object: KubeObject) => string,
): Promise<string[]> {
  // Imported here, so that the library also loads where there is no Node.
  const { mkdir, writeFile } = await import('node:fs/promises');
  const nodePath = await import('node:path');
  await mkdir(directory, { recursive: true });
  const taken = new Set<string>();
  const paths: string[] = [];
  for (const object of objects) {
    const path = nodePath.join(directory, `${freeName(object, taken)}.${extension}`);
    await writeFile(path, render(object));
    paths.push(path);
  }
  return paths;
}

/** True for names that {@link writeManifests} gives. */
export function isManifestFile(name: string): boolean {
  return /^\d\d-[^/]+_[^/]*\.(yaml|json)$/.test(name);
}

/**
 * The file name, with a number where an earlier object has it: generated names repeat, an Event exists in two groups,
 * and some file systems ignore case.
 */
function freeName(object: KubeObject, taken: Set<string>): string {
  const name = fileName(object);
  let free = name;
  for (let count = 2; taken.has(free.toLowerCase()); count += 1) free = `${name}_${count}`;
  taken.add(free.toLowerCase());
  return free;
}

/** Such as `07-deployment_shop_web`: rank, kind, namespace, name; `_` occurs in none of them. */
function fileName(object: KubeObject): string {
  const { name, generateName, namespace } = object.metadata;
  const group = groupOf(object.apiVersion);
  const builtIn = !group.includes('.') || group.endsWith('.k8s.io');
  const kind = builtIn ? object.kind.toLowerCase() : `${object.kind.toLowerCase()}.${group}`;
  const parts = [kind, namespace, name ?? generateName ?? ''].filter((part) => part !== undefined);
  return `${String(installRank(object)).padStart(2, '0')}-${parts.map(encodeURIComponent).join('_')}`;
}
