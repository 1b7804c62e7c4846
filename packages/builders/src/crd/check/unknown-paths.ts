/** Columns and scale paths that match no field: the API server accepts them, and then shows an empty column, none at all, or fails to scale. */
import type { Problem } from '../../builder-error.ts';
import { noField } from '../../schema/extra-fields.ts';
import type { CustomResourceDefinition } from '../custom-resource-definition.ts';
import type { StructuralSchema } from '../schema/structural-schema.ts';

/** Warnings with their paths in the CRD. */
export function unknownPaths({ spec }: CustomResourceDefinition): Problem[] {
  return spec.versions.flatMap(({ schema, additionalPrinterColumns = [], subresources }, index) => {
    const path = `spec.versions[${index}]`;
    const columns = additionalPrinterColumns.map(({ jsonPath }, position) => {
      return [`${path}.additionalPrinterColumns[${position}].jsonPath`, jsonPath] as const;
    });
    const scale = (['specReplicasPath', 'statusReplicasPath', 'labelSelectorPath'] as const).flatMap((name) => {
      const jsonPath = subresources?.scale?.[name];
      return jsonPath === undefined ? [] : [[`${path}.subresources.scale.${name}`, jsonPath] as const];
    });
    return [...columns, ...scale].flatMap(([at, jsonPath]): Problem[] => {
      const message = problemOf(jsonPath, schema.openAPIV3Schema);
      return message === undefined ? [] : [{ code: 'CRD_COLUMN', path: at, message: `${jsonPath}: ${message}` }];
    });
  });
}

/** Follows the names up to the first filter or index. */
function problemOf(jsonPath: string, root: StructuralSchema): string | undefined {
  const brackets = jsonPath.replaceAll(/'[^']*'|"[^"]*"|[^[\]]/g, '');
  if (!/^(\[\])*$/.test(brackets)) return 'a bracket is not closed, so that kubectl shows no columns';
  const names = /^(\.[\w-]+)*/.exec(jsonPath)?.[0].split('.').slice(1) ?? [];
  return ['metadata', 'apiVersion', 'kind'].includes(names[0] ?? '') ? undefined : missingName(names, root);
}

function missingName([name, ...rest]: readonly string[], schema: StructuralSchema): string | undefined {
  const { properties, additionalProperties } = schema;
  const isOpen = schema['x-kubernetes-preserve-unknown-fields'] === true;
  if (name === undefined || isOpen || (properties === undefined && additionalProperties === undefined))
    return undefined;
  const inner = properties?.[name] ?? additionalProperties;
  return inner === undefined ? noField(name, Object.keys(properties ?? {})) : missingName(rest, inner);
}
