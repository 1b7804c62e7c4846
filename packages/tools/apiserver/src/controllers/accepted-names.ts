/**
 * Decides the accepted names of a CRD. Within a group, the first CRD keeps a name; a later one that requests it waits
 * until the name is free.
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Collection } from '../store/collection.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, textAt, textsAt } from '../store/read-member.ts';
import type { Condition } from './condition.ts';

export interface NameDecision {
  /** The requested names. For a name that is in use, the CRD keeps its previously accepted one. */
  readonly names: JsonObject;
  /** `NamesAccepted`. */
  readonly condition: Condition;
}

/** Names that can clash with each other: a singular with a short name, but not with a kind. */
const spaces = [
  ['plural', 'singular', 'shortNames'],
  ['kind', 'listKind'],
] as const;

const noConflicts: Condition = {
  type: 'NamesAccepted',
  holds: true,
  reason: 'NoConflicts',
  message: 'no conflicts found',
};

/** Of several clashes, the condition names the last, as in a cluster. */
export function decideNames(crd: KubeObject, crds: Collection): NameDecision {
  const wanted = objectAt(crd, 'spec', 'names');
  const accepted = acceptedNames(crd);
  if (sameJson(wanted, accepted)) return { names: wanted, condition: noConflicts };
  const others = acceptedByOthers(crd, crds);
  const names: JsonObject = {};
  let condition = noConflicts;
  for (const fields of spaces) {
    const inUse = new Set(others.flatMap((other) => fields.flatMap((field) => namesAt(other, field))));
    for (const field of fields) {
      const own = namesAt(accepted, field);
      const clashes = namesAt(wanted, field).filter((name) => inUse.has(name) && !own.includes(name));
      const value = (clashes.length === 0 ? wanted : accepted)[field];
      if (value !== undefined) names[field] = value;
      if (clashes.length > 0) condition = conflict(field, clashes);
    }
  }
  const { categories } = wanted;
  return { names: categories === undefined ? names : { ...names, categories }, condition };
}

export function acceptedNames(crd: KubeObject): JsonObject {
  return objectAt(crd, 'status', 'acceptedNames');
}

function acceptedByOthers(crd: KubeObject, crds: Collection): readonly JsonObject[] {
  const group = groupOf(crd);
  const found: JsonObject[] = [];
  crds.forEach(undefined, ({ object }) => {
    if (groupOf(object) !== group || object.metadata.name === crd.metadata.name) return;
    found.push(acceptedNames(object));
  });
  return found;
}

function groupOf(crd: KubeObject): string {
  return textAt(objectAt(crd, 'spec'), 'group');
}

function namesAt(names: JsonObject, field: string): readonly string[] {
  const name = textAt(names, field);
  return name === '' ? textsAt(names, field) : [name];
}

function conflict(field: string, clashes: readonly string[]): Condition {
  const texts = clashes.map((name) => `${JSON.stringify(name)} is already in use`);
  return {
    type: 'NamesAccepted',
    holds: false,
    reason: `${field.charAt(0).toUpperCase()}${field.slice(1)}Conflict`,
    message: texts.length === 1 ? texts.join() : `[${texts.join(', ')}]`,
  };
}
