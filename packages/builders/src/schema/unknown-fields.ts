/** Unknown fields of built-in kinds, each with the known field that is spelled most alike. */
import type { Problem } from '../builder-error.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { extraFields } from './extra-fields.ts';
import { anyDefinitionOf } from './further-definitions.ts';

/**
 * Problems with code `UNKNOWN_FIELD` for every field that the kind does not have, ordered by path.
 * Empty for kinds that this release of Kubernetes does not know, such as custom resources.
 */
export function unknownFields(object: KubeObject): readonly Problem[] {
  return extraFields(object, anyDefinitionOf);
}
