/**
 * What Kubernetes would do if a Site had one version with all fields: values, field managers, pruning by server-side apply, atomic lists
 * and defaults. A version only hides fields. Immutable.
 */
import { defaultRetries, type Release, type VersionNumber } from './releases.ts';
import {
  ancestorsOf,
  canExpress,
  childrenOf,
  type Fields,
  isAtomic,
  isBelow,
  isCollection,
  isInGrpcItem,
  isItem,
  isNamedParent,
  parentOf,
  requiredFieldOf,
  type Value,
  where,
} from './site-fields.ts';

export interface Writer {
  readonly manager: string;
  readonly version: VersionNumber;
  readonly part: 'spec' | 'status';
  /** An apply that had labels or annotations makes the API server convert objects without metadata. */
  readonly metadata?: 'labels' | 'annotations';
}

interface Entry extends Writer {
  readonly isApply: boolean;
  readonly paths: ReadonlySet<string>;
}

export class Reference {
  readonly release: Release;
  readonly fields: Fields;
  readonly entries: readonly Entry[];

  constructor(release: Release, fields: Fields = new Map(), entries: readonly Entry[] = []) {
    const hasDefault = release.retries !== undefined && fields.has('spec') && !fields.has('spec/retries');
    const attached = where(fields, (path) => ancestorsOf(path).every((ancestor) => fields.has(ancestor)));
    this.release = release;
    this.fields = hasDefault ? attached.set('spec/retries', defaultRetries) : attached;
    this.entries = entries.filter(({ paths }) => paths.size > 0);
  }

  view(version: VersionNumber): Map<string, Value> {
    return where(this.fields, (path) => canExpress(version, this.release, path));
  }

  /** A create, update or patch that leaves `visible` in the writer's version. */
  update(writer: Writer, visible: Fields): Reference {
    const next = this.#showing(writer.version, visible);
    const [before, after] = [this.#units(writer.version), next.#units(writer.version)];
    const changed = [...after.keys()].filter((path) => before.get(path) !== after.get(path));
    const entries = this.#entriesAfter(next);
    const own = entries.find((entry) => !entry.isApply && isSame(entry, writer) && entry.version === writer.version);
    const entry = { ...writer, isApply: false, paths: new Set([...(own?.paths ?? []), ...changed]) };
    return new Reference(this.release, next.fields, [...entries.filter((other) => other !== own), entry]);
  }

  /** A server-side apply with `force`. */
  apply(writer: Writer, applied: Fields): Reference {
    const { version } = writer;
    const isReplaced = (path: string): boolean =>
      ancestorsOf(path).some((ancestor) => applied.has(ancestor) && isAtomic(ancestor, version));
    const merged = this.#showing(
      version,
      new Map([...where(this.view(version), (path) => !isReplaced(path)), ...applied]),
    );
    const paths = [...applied.keys()].filter(
      (path) => isAtomic(path, version) || !(isNamedParent(path) || isReplaced(path)),
    );
    const entry = { ...writer, isApply: true, paths: new Set(paths) };
    const last = this.lastApply(writer);
    const others = this.entries.filter((other) => other !== last);
    const owned = new Set([...others, entry].flatMap((other) => merged.#covered(other)));
    const dropped = new Set((last === undefined ? [] : merged.#covered(last)).filter((path) => !owned.has(path)));
    const next = new Reference(
      this.release,
      where(merged.fields, (path) => !dropped.has(path)),
    );
    const entries = new Reference(this.release, this.fields, others).#entriesAfter(next);
    return new Reference(this.release, next.fields, [...entries, entry]);
  }

  lastApply(writer: Writer): Entry | undefined {
    return this.entries.find((entry) => entry.isApply && isSame(entry, writer));
  }

  /** Whether a required field is missing, so that the API server has to reject the object. */
  get isInvalid(): boolean {
    return (
      !this.fields.has('spec') ||
      [...this.fields.keys()].some((path) => {
        const required = requiredFieldOf(path);
        return required !== undefined && !this.fields.has(`${path}/${required}`);
      })
    );
  }

  /** Server-side apply turns an object or list into null when it removes the last member. The API server rejects that, or a conversion drops it. */
  get emptyCollections(): string[] {
    return [...this.fields.keys()].filter(
      (path) => (isCollection(path) || path === 'spec/tls') && childrenOf(this.fields, path).length === 0,
    );
  }

  /** The same happens to an entry of a map that loses its last field. */
  hasEmptiedEntry(before: Reference): boolean {
    const isEmpty = ({ fields }: Reference, path: string): boolean => childrenOf(fields, path).length === 0;
    return [...this.fields.keys()].some((path) => isItem(path) && isEmpty(this, path) && !isEmpty(before, path));
  }

  /** Hidden fields stay for as long as their parents do, and hidden items keep their list. Writing a map does not reorder the list that it is in v1. */
  #showing(version: VersionNumber, visible: Fields): Reference {
    const hidden = where(this.fields, (path) => !canExpress(version, this.release, path));
    const unordered = where(this.fields, (path) => version > 1 && isBelow(path, 'spec/zones') && visible.has(path));
    const lists = [...hidden.keys()].filter((path) => isItem(path) && isInGrpcItem(path)).map(parentOf);
    const kept = where(this.fields, (path) => lists.includes(path));
    return new Reference(this.release, new Map([...unordered, ...visible, ...kept, ...hidden]));
  }

  /** The fields that a manager of `version` can own. An atomic list is one field. */
  #units(version: VersionNumber): Fields {
    const view = this.view(version);
    const valueOf = (list: string): string =>
      JSON.stringify(
        childrenOf(view, list).map((item) => [
          item,
          [...where(view, (path) => isBelow(path, item))].map((entry) => JSON.stringify(entry)).sort(),
        ]),
      );
    const outer = where(view, (path) => !ancestorsOf(path).some((ancestor) => isAtomic(ancestor, version)));
    return new Map([...outer].map(([path, value]) => [path, isAtomic(path, version) ? valueOf(path) : value]));
  }

  /** Each manager loses the fields that change in its own version. */
  #entriesAfter(next: Reference): Entry[] {
    return this.entries.map((entry) => {
      const [before, after] = [this.#units(entry.version), next.#units(entry.version)];
      return { ...entry, paths: new Set([...entry.paths].filter((path) => before.get(path) === after.get(path))) };
    });
  }

  /** The paths that an entry protects from pruning. */
  #covered({ paths, version }: Entry): string[] {
    const lists = [...paths].filter((path) => isAtomic(path, version));
    // A list that is atomic in every version is one field, with its hidden parts.
    const itemsOf = (list: string): string[] => [
      ...where(isAtomic(list, 3) ? this.fields : this.view(version), (path) => isBelow(path, list)).keys(),
    ];
    const items = lists.flatMap(itemsOf);
    return [...[...paths].flatMap(withNamedParents), ...items];
  }
}

function isSame(entry: Writer, writer: Writer): boolean {
  return entry.manager === writer.manager && entry.part === writer.part;
}

/** Owning a field protects the objects and lists around it, but not an item of a list or map. */
function withNamedParents(path: string): string[] {
  return [...ancestorsOf(path).filter((ancestor) => !isItem(ancestor)), path];
}
