/**
 * Reconciles recorded ownership with a schema that has since changed. A manager that owned fields of a value that has
 * become atomic owns the whole value. A value that has become granular keeps its recorded owners, so its inner fields
 * start without any.
 */
import type { SchemaNode } from '../schema/schema-node.ts';
import type { ViewOfVersion } from './compare.ts';
import { type FieldSet, leafSet } from './field-set.ts';
import type { Manager, Managers } from './managers.ts';
import { withFields } from './managers.ts';
import type { PathElement } from './path-element.ts';
import { fieldType, type TypeNode } from './type-view.ts';

const reconciled = new WeakMap<SchemaNode, WeakMap<FieldSet, FieldSet>>();

/** Reconciles each manager with the schema of its own version. Returns its input if nothing changes, as is usual. */
export function reconcileManagers(
  managers: Managers,
  schema: SchemaNode | undefined,
  inVersion?: ViewOfVersion,
): Managers {
  if (schema === undefined) {
    return managers;
  }
  let changed: Map<string, Manager> | undefined;
  for (const [id, manager] of managers) {
    const fields = reconcileOnce(manager.fields, inVersion?.(manager.apiVersion)?.schema ?? schema);
    if (fields !== manager.fields) {
      changed ??= new Map(managers);
      changed.set(id, withFields(manager, fields));
    }
  }
  return changed ?? managers;
}

function reconcileOnce(fields: FieldSet, schema: SchemaNode): FieldSet {
  let known = reconciled.get(schema);
  if (known === undefined) {
    known = new WeakMap();
    reconciled.set(schema, known);
  }
  let result = known.get(fields);
  if (result === undefined) {
    result = reconcile(fields, schema);
    known.set(fields, result);
  }
  return result;
}

function reconcile(set: FieldSet, node: TypeNode): FieldSet {
  if (set.children === undefined || node === undefined) {
    return set;
  }
  if ((node.type === 'object' && node.mapType === 'atomic') || (node.type === 'array' && node.listType === 'atomic')) {
    return leafSet;
  }
  let children: Map<PathElement, FieldSet> | undefined;
  for (const [element, child] of set.children) {
    const type = element.startsWith('f:') ? fieldType(node, element.slice(2)) : node.items;
    const result = reconcile(child, type);
    if (result !== child) {
      children ??= new Map(set.children);
      children.set(element, result);
    }
  }
  return children === undefined ? set : { member: set.member, children };
}
