/** Fields that one served version has and another lacks. Unless a webhook converts, each write in the other version removes them. */
import type { Problem } from '../../builder-error.ts';
import type { CrdVersion, CustomResourceDefinition } from '../custom-resource-definition.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';

export function lostFields({ spec }: CustomResourceDefinition): Problem[] {
  if (spec.conversion?.strategy === 'Webhook') return [];
  const served = spec.versions.filter((version) => version.served);
  return spec.versions.flatMap((version, index) => {
    if (!version.served) return [];
    const missing = new Map(served.flatMap((other) => missingIn(version, other)));
    const path = `spec.versions[${index}].schema.openAPIV3Schema`;
    return [...missing].map(([field, other]): Problem => {
      const message = `${version.name} lacks ${field}, which ${other} has: each write in ${version.name} removes it; give all versions the same fields, or convert them with up and down`;
      return { code: 'CRD_VERSION', path, message };
    });
  });
}

/** Paths of fields that only `other` has, each with its name. */
function missingIn({ schema }: CrdVersion, other: CrdVersion): (readonly [field: string, other: string])[] {
  const fields: string[] = [];
  compare(schema.openAPIV3Schema, other.schema.openAPIV3Schema, '', fields);
  return fields.map((field) => [field, other.name] as const);
}

function compare(schema: StructuralSchema, other: StructuralSchema, path: string, missing: string[]): void {
  const { properties = {}, additionalProperties, items } = schema;
  const isOpen = schema['x-kubernetes-preserve-unknown-fields'] === true || additionalProperties !== undefined;
  const isResource = path === '' || schema['x-kubernetes-embedded-resource'] === true;
  for (const [name, theirs] of Object.entries(other.properties ?? {})) {
    if (isResource && ['apiVersion', 'kind', 'metadata'].includes(name)) continue; // never pruned
    const ours = Object.hasOwn(properties, name) ? properties[name] : undefined;
    if (ours !== undefined) compare(ours, theirs, `${path}.${name}`, missing);
    else if (!isOpen) missing.push(`${path}.${name}`);
  }
  if (items !== undefined && other.items !== undefined) compare(items, other.items, `${path}[*]`, missing);
  if (additionalProperties !== undefined && other.additionalProperties !== undefined) {
    compare(additionalProperties, other.additionalProperties, `${path}.*`, missing);
  }
}
