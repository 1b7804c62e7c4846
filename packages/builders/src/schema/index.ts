/**
 * Entry `@k8sop/builders/internal/schema`: the types of the Kubernetes API at run time. Finds fields that the API does not know,
 * with what was probably meant, and merges patches as a server does.
 *
 * The text of all definitions is some 90 KB and parsed on first use. The embedded API server reads the same text.
 */
export { applyJsonPatch, type PatchOperation } from '../edit/json-patch.ts';
export { strategicMerge } from '../edit/strategic-merge.ts';
export { definitionsText, kubernetesMinor } from '../gen/definitions.ts';
export { closest } from './closest.ts';
export { typeOfKind } from './definitions.ts';
export { fieldType, podSpecPath } from './field-type.ts';
export { anyDefinitionOf } from './further-definitions.ts';
export { unknownFields } from './unknown-fields.ts';
