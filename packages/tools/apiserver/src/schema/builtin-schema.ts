/**
 * The `ResourceSchema` of built-in kinds: typed decoding from the bundle, then the hand-written defaults and rules of the
 * kind where there are any.
 */
import type { JsonObject } from '../store/kube-object.ts';
import { objectAt } from '../store/read-member.ts';
import { defaultBuiltin } from './builtin/kind-defaults.ts';
import { kindErrors, nameRuleOf } from './builtin/kind-rules.ts';
import { builtinSchema } from './bundle.ts';
import { decodeTyped } from './decode-typed.ts';
import type { FieldError } from './field-error.ts';
import { unqualifiedFinalizerErrors, validateMetadata } from './object-meta-validation.ts';
import type { ResourceInfo } from './resource-info.ts';
import type { ResourceSchema, ValidationContext } from './resource-schema.ts';

/** Groups that accept any finalizer, as custom resources do. */
const freeFinalizers = new Set([
  'admissionregistration.k8s.io',
  'apiextensions.k8s.io',
  'apiregistration.k8s.io',
  'coordination.k8s.io',
  'node.k8s.io',
  'policy',
]);

/** `undefined` for a kind that isn't built in. */
export function builtinResourceSchema(info: ResourceInfo): ResourceSchema | undefined {
  const node = builtinSchema(info.group, info.version, info.kind);
  if (node === undefined) return undefined;
  return {
    node,
    decode: (object) => decodeTyped(object, node),
    applyDefaults: (object) => defaultBuiltin(object, info.group, info.kind),
    validate: (object, context) => validateBuiltin(object, info, context),
  };
}

function validateBuiltin(
  object: JsonObject,
  { group, kind, namespaced }: ResourceInfo,
  context?: ValidationContext,
): FieldError[] {
  const name = nameRuleOf(group, kind);
  const metadata = validateMetadata(object, { namespaced, ...(name === undefined ? {} : { name }) }, context?.old);
  const finalizers = freeFinalizers.has(group)
    ? []
    : unqualifiedFinalizerErrors(objectAt(object, 'metadata')['finalizers']);
  return [...metadata, ...finalizers, ...kindErrors(object, group, kind, context)];
}
