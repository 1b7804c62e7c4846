/**
 * The calls of `ctx.get` and `ctx.list` in one reconcile that found nothing, for its report. A report holds no value of a field, so the
 * selector of a list is not recorded.
 */
import type { ResourceKind } from '../../object/resource-kind.ts';
import type { WrittenObject } from './write-log.ts';

export interface EmptyRead {
  readonly kind: ResourceKind;
  /** Undefined for a cluster-scoped kind, and for a list of all namespaces. */
  readonly namespace?: string | undefined;
  /** Undefined for a list. */
  readonly name?: string;
  /** Whether it was read with `watch: true`. */
  readonly isWatched?: boolean;
}

/** More than are reported, because the reconcile may still create some of the objects. */
const maxKept = 100;
const maxReported = 10;

export class EmptyReads {
  /** Most reconciles find what they read, and allocate no map. */
  #reads: Map<string, EmptyRead> | undefined;

  add(read: EmptyRead): void {
    this.#reads ??= new Map();
    const id = idOf(read);
    if (this.#reads.get(id)?.isWatched !== true) this.#reads.set(id, read);
    if (this.#reads.size > maxKept) this.#reads.delete(this.#reads.keys().next().value as string);
  }

  /** A later read has found the object. */
  delete(read: EmptyRead): void {
    this.#reads?.delete(idOf(read));
  }

  /** The last reads, which are the closest to a failure, without those whose object the reconcile has created. */
  unmetBy(written: readonly WrittenObject[]): readonly EmptyRead[] {
    if (this.#reads === undefined) return [];
    const created = written.filter(({ action }) => action === 'creates');
    return [...this.#reads.values()].filter((read) => !created.some((one) => isAbout(read, one))).slice(-maxReported);
  }
}

function idOf({ kind, namespace = '', name = '' }: EmptyRead): string {
  return `${kind.apiVersion} ${kind.kind} ${namespace}/${name}`;
}

function isAbout(read: EmptyRead, object: WrittenObject): boolean {
  const { kind, namespace = object.namespace, name = object.name } = read;
  return kind.kind === object.kind && namespace === object.namespace && name === object.name;
}
