/** The samples of `k8sop dev`. A sample is applied only when it has changed, so edits and deletions with kubectl persist. */
import { readdir, stat } from 'node:fs/promises';
import { join, relative, resolve } from 'node:path';
import type { KubeObject } from '@k8sop/builders';
import { readDocuments } from '@k8sop/builders/internal/command';
import { messageOf, UsageError } from './command.ts';

export class Samples {
  readonly #path: string;
  /** By file: its objects, and the CRDs at the time of the apply, which may have pruned fields. */
  readonly #applied: Map<string, string> = new Map();
  /** By file: its objects when it was last readable. */
  #objects: ReadonlyMap<string, readonly KubeObject[]> = new Map();

  private constructor(path: string) {
    this.#path = resolve(path);
  }

  /** `path` is a file or a folder, and must exist. The default is the folder `samples`, which may be absent. */
  static async find(path: string | undefined): Promise<Samples> {
    const samples = new Samples(path ?? 'samples');
    if (path !== undefined && !(await stat(path).catch(() => undefined))) {
      throw new UsageError(`--samples ${path} does not exist`);
    }
    return samples;
  }

  /** Whether `file` is a sample, or would be one if it existed. */
  has(file: string): boolean {
    return file === this.#path || (file.startsWith(join(this.#path, '/')) && /\.(ya?ml|json)$/.test(file));
  }

  /** The named objects of all samples, as `apply` has last read them. */
  get objects(): readonly KubeObject[] {
    return [...this.#objects.values()].flat().filter((object) => object.metadata?.name !== undefined);
  }

  async files(): Promise<readonly string[]> {
    const found = await stat(this.#path).catch(() => undefined);
    if (found?.isDirectory() !== true) return found === undefined ? [] : [this.#path];
    const names = await readdir(this.#path, { recursive: true });
    return names
      .map((name) => join(this.#path, name))
      .filter((file) => this.has(file))
      .sort();
  }

  /**
   * Applies the changed samples, CRDs first. A sample that cannot be read or applied does not stop the others, and is retried by the
   * next call. Returns one message for each such sample. `warn` receives the integers that are rounded.
   */
  async apply(
    crds: readonly KubeObject[],
    apply: (object: KubeObject) => Promise<void>,
    warn?: (message: string) => void,
  ): Promise<readonly string[]> {
    const problems: string[] = [];
    const pending: { readonly file: string; readonly object: KubeObject }[] = [];
    const read = new Map<string, readonly KubeObject[]>();
    for (const file of await this.files()) {
      try {
        const objects = await readDocuments(relative('.', file), undefined, warn);
        const state = JSON.stringify([crds, objects]);
        if (this.#applied.get(file) !== state) pending.push(...objects.map((object) => ({ file, object })));
        this.#applied.set(file, state);
        read.set(file, objects);
      } catch (error) {
        read.set(file, this.#objects.get(file) ?? []);
        problems.push(`${messageOf(error)}; the file is skipped`);
      }
    }
    this.#objects = read;
    const rank = ({ kind }: KubeObject): number => (kind === 'CustomResourceDefinition' ? 0 : 1);
    for (const { file, object } of pending.sort((a, b) => rank(a.object) - rank(b.object))) {
      try {
        await apply(object);
      } catch (error) {
        this.#applied.delete(file);
        problems.push(
          `${relative('.', file)}: ${object.kind} ${object.metadata?.name} is skipped: ${messageOf(error)}`,
        );
      }
    }
    return problems;
  }
}
