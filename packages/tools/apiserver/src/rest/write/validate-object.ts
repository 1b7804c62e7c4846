/** Validates complete objects by the rules of their kind. */
import type { FieldError } from '../../schema/field-error.ts';
import type { KubeObject } from '../../store/kube-object.ts';
import type { ServedResource } from '../resource/served-resource.ts';

const partsWithRules = ['status', 'scale', 'ephemeralcontainers', 'resize'] as const;

export function validateCreate(served: ServedResource, object: KubeObject): FieldError[] {
  return served.rules?.validate(object) ?? [];
}

export function validateUpdate(
  served: ServedResource,
  next: KubeObject,
  old: KubeObject,
  subresource: string | undefined,
): FieldError[] {
  const written = subresource === 'approval' ? 'status' : subresource; // only the conditions of the status
  const part = partsWithRules.find((name) => name === written);
  return served.rules?.validate(next, { old, subresource: part }) ?? [];
}
