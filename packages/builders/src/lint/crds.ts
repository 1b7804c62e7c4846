/**
 * `crd-invalid`, `crd-advice`, `custom-resource-invalid`, `unknown-field`: objects and their CRDs, wherever they come
 * from.
 */
import { checkCrd } from '../crd/check/check-crd.ts';
import { crdWarnings } from '../crd/check/crd-warnings.ts';
import type { StructuralSchema } from '../crd/schema/structural-schema.ts';
import { defaultValue, findUnknownFields, pruneValue, valueProblem } from '../crd/schema/structural-value.ts';
import { isCrd } from '../kinds/is-crd.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { definitionOf } from '../schema/definitions.ts';
import { extraFields } from '../schema/extra-fields.ts';
import type { Inventory, KeysOf } from './inventory.ts';
import type { ReportFinding } from './lint-rule.ts';

/** Checks a CRD; other kinds pass. */
export function lintCrd(object: KubeObject, _inventory: Inventory, report: ReportFinding): void {
  if (!isCrd(object)) return;
  for (const { path, message } of checkCrd(object)) report('crd-invalid', path, message);
  for (const { path, message } of crdWarnings(object)) report('crd-advice', path, message);
}

/** Reports fields that a built-in kind does not have; a newer server may know them. */
export function lintFields(object: KubeObject, _inventory: Inventory, report: ReportFinding): void {
  for (const { path, message } of extraFields(object, definitionOf)) report('unknown-field', path, message);
}

const byDefinedKind: KeysOf = (object) => (isCrd(object) ? [`${object.spec.names.kind}.${object.spec.group}`] : []);

/** Validates an object against its CRD in the bundle, except for CEL rules and formats. */
export function lintCustomResource(object: KubeObject, inventory: Inventory, report: ReportFinding): void {
  const [group, version] = object.apiVersion.split('/');
  for (const { spec } of inventory.lookUp(byDefinedKind, `${object.kind}.${group}`).filter(isCrd)) {
    const { schema, subresources } = spec.versions.find(({ name }) => name === version) ?? {};
    const root = schema?.openAPIV3Schema as StructuralSchema | undefined; // `crd-invalid` reports the missing schema
    if (root === undefined) continue;
    const { apiVersion: _apiVersion, kind: _kind, metadata: _metadata, ...fields } = object;
    findUnknownFields(fields, root, (path, message) => report('unknown-field', path, message));
    const { status: _status, ...sent } = object as KubeObject & { readonly status?: unknown };
    const value = pruneValue(subresources?.status === undefined ? object : sent, root);
    const isApplied = object.metadata.name !== undefined; // others can only be created
    const problem = valueProblem(defaultValue(value, root, isApplied), root);
    if (problem === undefined) continue;
    const end = problem.indexOf(': ');
    report('custom-resource-invalid', problem.slice(1, end), problem.slice(end + 2));
  }
}
