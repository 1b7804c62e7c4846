/**
 * Rewrites every object of a kind, in three lists: one collects the keys, one rewrites, and one verifies. A checkpoint on the CRD lets
 * an interrupted run resume. It holds a key up to which all objects are rewritten, whatever the order of the lists.
 */
import type { CustomResourceDefinition } from '@k8sop/builders/crd';
import { CustomResourceDefinition as Crd } from '@k8sop/builders/kinds';
import type { KubeObject } from '@k8sop/runtime';
import { memberOf, parseJson } from '@k8sop/webhooks/tools';
import { leftOverOf, migrateObject, migrationManager, type ObjectMigration } from './migrate-object.ts';
import { keyOf, pagesOf, type Paging } from './object-pages.ts';

/** JSON: all objects up to the key `after` were rewritten under this `generation` of the CRD. */
const checkpointAnnotation = 'k8sop.dev/migrated';
const concurrency = 10;

type Rewrite = ObjectMigration & Paging & { readonly print: (line: string) => void };

/** Resolves with one line for each object that is not migrated. */
export async function rewriteAll(crd: CustomResourceDefinition, run: Rewrite): Promise<string[]> {
  const { kind, print } = run;
  const { name = '', generation } = crd.metadata;
  const listed: string[] = [];
  for await (const page of pagesOf(kind, { metadataOnly: true }, run)) listed.push(...page.map(keyOf));
  const keys = listed.toSorted();
  const resumed = checkpointOf(crd, listed.join() === keys.join());
  if (resumed !== '') print(`${name}: resuming after ${resumed}`);

  const rewritten = new Set<string>();
  const problems = new Map<string, string>();
  const isDue = (object: KubeObject): boolean => {
    const key = keyOf(object);
    return !rewritten.has(key) && !problems.has(key) && (key > resumed || leftOverOf(object, run) !== undefined);
  };
  let doneCount = keys.filter((key) => key <= resumed).length;
  const rewrite = async (objects: readonly KubeObject[]): Promise<void> => {
    const last = objects.at(-1);
    if (last === undefined) return;
    const queue = objects.values();
    const work = async (): Promise<void> => {
      for (const object of queue) {
        const problem = await migrateObject(object, run);
        if (problem === undefined) rewritten.add(keyOf(object));
        else problems.set(keyOf(object), problem);
      }
    };
    await Promise.all(Array.from({ length: concurrency }, work));
    const before = doneCount;
    while (rewritten.has(keys[doneCount] ?? '')) doneCount += 1;
    if (doneCount > before) await setCheckpoint(name, { generation, after: keys[doneCount - 1], sorted: true }, run);
    print(`${name}: ${rewritten.size} rewritten, up to ${keyOf(last)}`);
  };

  for await (const page of pagesOf(kind, {}, run)) await rewrite(page.filter(isDue));
  for await (const page of pagesOf(kind, {}, run)) {
    for (const object of page.filter((candidate) => rewritten.has(keyOf(candidate)))) {
      const leftOver = leftOverOf(object, run);
      if (leftOver !== undefined) problems.set(keyOf(object), `${leftOver} after it was rewritten`);
    }
    await rewrite(page.filter(isDue));
  }
  return [...problems].map(([key, problem]) => `${kind.kind} ${key}: ${problem}`).sort();
}

/** `undefined` removes the checkpoint. */
export async function setCheckpoint(name: string, value: object | undefined, run: Paging): Promise<void> {
  const patch = { metadata: { annotations: { [checkpointAnnotation]: JSON.stringify(value) ?? null } } };
  await run.client.mergePatch(Crd, { name }, patch, { fieldManager: migrationManager, signal: run.signal });
}

/** '' for none. Earlier releases wrote checkpoints without `sorted`, which hold only on a server that lists by key. */
function checkpointOf({ metadata }: CustomResourceDefinition, listsByKey: boolean): string {
  const checkpoint = parseJson(metadata.annotations?.[checkpointAnnotation]);
  const [generation, after, sorted] = ['generation', 'after', 'sorted'].map((name) => memberOf(checkpoint, name));
  return generation === metadata.generation && typeof after === 'string' && (sorted === true || listsByKey)
    ? after
    : '';
}
