/**
 * Finds the watched lists that contain an object. Pure.
 *
 * A selection requires some terms: a namespace, an owner, and the equalities of its selectors. The selections form a tree by their sorted
 * terms, and a search follows only the object's own terms. So it never visits a selection that one of its terms excludes.
 */
import type { KubeObject } from '../../object/kube-object.ts';
import { type LabelMatcher, labelPairs, parseLabelSelector, requiredLabels } from '../../object/label-selector.ts';
import { isOwnedBy, ownerKeysOf } from '../../object/owner-ref.ts';

/** The objects of one list. Each field narrows it, and selectors are in query form. */
export interface Selection {
  readonly namespace?: string | undefined;
  readonly labels?: string | undefined;
  /** Selects by the labels of the object's namespace. */
  readonly namespaceLabels?: string | undefined;
  readonly ownerUid?: string | undefined;
}

/** Undefined for a namespace that is not known. */
export type NamespaceLabels = (namespace: string) => Readonly<Record<string, string>> | undefined;

interface Entry {
  readonly selection: Selection;
  readonly matchesLabels: LabelMatcher | undefined;
  readonly matchesNamespace: LabelMatcher | undefined;
}

/** Most nodes need only one of the two collections. */
interface TermNode {
  children?: Map<string, TermNode>;
  ids?: Set<string>;
}

export class SelectionIndex {
  readonly #namespaceLabels: NamespaceLabels;
  readonly #entries = new Map<string, Entry>();
  readonly #root: TermNode = {};

  constructor(namespaceLabels: NamespaceLabels) {
    this.#namespaceLabels = namespaceLabels;
  }

  /** Adding an ID again is ignored. The selectors must be valid. */
  add(id: string, selection: Selection): void {
    if (this.#entries.has(id)) return;
    const { labels, namespaceLabels } = selection;
    this.#entries.set(id, {
      selection,
      matchesLabels: labels ? parseLabelSelector(labels) : undefined,
      matchesNamespace: namespaceLabels ? parseLabelSelector(namespaceLabels) : undefined,
    });
    let node = this.#root;
    for (const term of requiredTerms(selection)) {
      node.children ??= new Map();
      const child = node.children.get(term) ?? {};
      node.children.set(term, child);
      node = child;
    }
    node.ids ??= new Set();
    node.ids.add(id);
  }

  delete(id: string): void {
    const entry = this.#entries.get(id);
    if (entry === undefined) return;
    this.#entries.delete(id);
    const terms = requiredTerms(entry.selection);
    const path = [this.#root];
    for (const term of terms) path.push(path.at(-1)?.children?.get(term) as TermNode);
    path.at(-1)?.ids?.delete(id);
    while (terms.length > 0 && isEmpty(path.pop() as TermNode)) path.at(-1)?.children?.delete(terms.pop() as string);
  }

  /** The IDs of the selections that contain `object`. */
  matching(object: KubeObject): readonly string[] {
    if (this.#entries.size === 0) return [];
    const { namespace, labels } = object.metadata;
    const terms = termsOf({
      namespaces: namespace === undefined ? [] : [namespace],
      owners: ownerKeysOf(object),
      labels: labelPairs(labels),
      namespaceLabels: labelPairs(namespace === undefined ? {} : this.#namespaceLabels(namespace)),
    });
    const found: string[] = [];
    const nodes = [this.#root];
    for (const { ids = [], children } of nodes) {
      for (const id of ids) if (this.#contains(id, object)) found.push(id);
      if (children !== undefined) nodes.push(...terms.flatMap((term) => children.get(term) ?? []));
    }
    return found;
  }

  /** Whether this selection can contain objects of that namespace. False for an unknown ID. */
  reaches(id: string, namespace: string | undefined): boolean {
    const entry = this.#entries.get(id);
    if (entry === undefined || (entry.selection.namespace ?? namespace) !== namespace) return false;
    if (entry.matchesNamespace === undefined) return true;
    const labels = namespace === undefined ? undefined : this.#namespaceLabels(namespace);
    return labels !== undefined && entry.matchesNamespace(labels);
  }

  #contains(id: string, object: KubeObject): boolean {
    const { selection, matchesLabels } = this.#entries.get(id) as Entry;
    const { namespace, labels = {} } = object.metadata;
    const hasOwner = selection.ownerUid === undefined || isOwnedBy(object, selection.ownerUid);
    return hasOwner && matchesLabels?.(labels) !== false && this.reaches(id, namespace);
  }
}

function requiredTerms({ namespace, ownerUid, labels = '', namespaceLabels = '' }: Selection): string[] {
  return termsOf({
    namespaces: namespace === undefined ? [] : [namespace],
    owners: ownerUid === undefined ? [] : [ownerUid],
    labels: requiredLabels(labels),
    namespaceLabels: requiredLabels(namespaceLabels),
  }).sort();
}

/** Without duplicates, so that a search visits no node twice. */
function termsOf(values: Record<'namespaces' | 'owners' | 'labels' | 'namespaceLabels', readonly string[]>): string[] {
  return [...new Set(Object.entries(values).flatMap(([field, all]) => all.map((value) => `${field} ${value}`)))];
}

function isEmpty({ ids, children }: TermNode): boolean {
  return !ids?.size && !children?.size;
}
