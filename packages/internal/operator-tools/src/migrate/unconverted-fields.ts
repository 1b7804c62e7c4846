/** Finds the fields that a rewrite in the storage version would destroy, because no webhook converts them. */
import type { CustomResourceDefinition, StructuralSchema } from '@k8sop/builders/crd';

/** One line per field of a version in `storedVersions` that the storage version lacks, or has with another type. */
export function unconvertedFields({ spec }: CustomResourceDefinition, storedVersions: readonly string[]): string[] {
  const target = spec.versions.find(({ storage }) => storage);
  if (spec.conversion?.strategy === 'Webhook' || target === undefined) return [];
  return spec.versions
    .filter((version) => version !== target && storedVersions.includes(version.name))
    .flatMap(({ name, schema }) =>
      [...incompatibilities(schema.openAPIV3Schema, target.schema.openAPIV3Schema, '')].map(
        ([path, problem]) => `${path.slice(1)} of ${name} ${problem} in ${target.name}`,
      ),
    );
}

function* incompatibilities(
  from: StructuralSchema,
  to: StructuralSchema | undefined,
  path: string,
): Generator<readonly [path: string, problem: string]> {
  if (to === undefined) return yield [path, 'does not exist'];
  if (!acceptsType(to, from)) return yield [path, 'has another type'];
  if (from.nullable === true && to.nullable !== true) yield [path, 'cannot be null'];
  const other = to.additionalProperties ?? (isOpen(to) ? anything : undefined);
  for (const [name, schema] of Object.entries(from.properties ?? {})) {
    if (path === '' && ['apiVersion', 'kind', 'metadata'].includes(name)) continue; // never pruned
    yield* incompatibilities(
      schema,
      Object.hasOwn(to.properties ?? {}, name) ? to.properties?.[name] : other,
      `${path}.${name}`,
    );
  }
  if (from.items !== undefined) yield* incompatibilities(from.items, to.items ?? other, `${path}[*]`);
  if (from.additionalProperties !== undefined) yield* incompatibilities(from.additionalProperties, other, `${path}.*`);
  if (isOpen(from) && !isOpen(to)) yield [`${path}.*`, 'does not exist'];
}

const anything: StructuralSchema = { 'x-kubernetes-preserve-unknown-fields': true, nullable: true };

function isOpen(schema: StructuralSchema): boolean {
  return schema['x-kubernetes-preserve-unknown-fields'] === true;
}

function acceptsType(to: StructuralSchema, { type, ...from }: StructuralSchema): boolean {
  if (to['x-kubernetes-int-or-string'] === true) {
    return from['x-kubernetes-int-or-string'] === true || type === 'integer' || type === 'string';
  }
  return to.type === undefined || to.type === type || (to.type === 'number' && type === 'integer');
}
