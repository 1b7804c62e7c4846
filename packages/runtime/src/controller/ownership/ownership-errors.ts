/** The errors of an apply that may not make an existing object a child, each with its ways out. Pure. */
import * as serverTexts from '../../client/server-texts.ts';
import { shellWord } from '@k8sop/builders/internal/syntax';
import { isServerStatus, StatusError, type StatusErrorOptions } from '../../client/status-error.ts';
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyTextOf } from '../../object/object-key.ts';
import { controllerRef, isKept, keepAnnotation, ownerUidLabel } from '../../object/owner-ref.ts';
import { type ResourceKind, resourceName } from '../../object/resource-kind.ts';
import { derivedManager } from '../../write/field-set.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import { canReference, type Holder, isOwnerOf } from './child-ownership.ts';
import { mayManifestKeep } from './keep-rules.ts';
import { isReleased } from './object-access.ts';

/** An existing object, and the owner that applies it. */
interface Adoption {
  readonly kind: ResourceKind;
  readonly present: KubeObject;
  readonly owner: KubeObject;
  readonly fieldManager: string;
}

type Declarations = Pick<ControllerSpec, 'ownedGroups' | 'usedGroups'>;

export function ownerTaken(present: KubeObject, holder: Holder, mayWrite: boolean, spec: Declarations): RuntimeError {
  const shared = mayWrite ? 'apply it with { owned: false }' : 'let every owner apply it with { owned: false }';
  return new RuntimeError(
    'OWNER_TAKEN',
    `${present.kind} ${keyTextOf(present)} belongs to ${holder.name}; give each owner a child of its own, or ${shared}. ${moveHint(present, holder, spec)}`,
  );
}

function moveHint(present: KubeObject, { name }: Holder, spec: Declarations): string {
  if (!mayManifestKeep(present, spec))
    return `To move the object, stop applying it for ${name}, and delete it; this owner then creates it again`;
  const annotation = `the annotation ${keepAnnotation}: "true"`;
  if (!isKept(present))
    return `To move the object, set ${annotation} in the manifests of both owners, wait until the object has that annotation, and then stop applying the object for ${name}`;
  return `To move the object, set ${annotation} in this manifest, and stop applying the object for ${name}; if that owner no longer applies it, remove the object's label ${ownerUidLabel}`;
}

export function adoptionRejected(adoption: Adoption, spec: Declarations): RuntimeError {
  const { present, owner } = adoption;
  if (isOwnerOf(present, owner)) {
    const problem = `${present.kind} ${keyTextOf(present)} is in the ownerReferences of ${owner.kind} ${keyTextOf(owner)}, so it cannot also be its child`;
    return new RuntimeError(
      'ADOPTION_REJECTED',
      `${problem}; remove that reference, or apply it with { owned: false }`,
    );
  }
  if (isReleased(present)) {
    const fix = mayManifestKeep(present, spec)
      ? `to take it over, set the annotation ${keepAnnotation}: "true" in its manifest`
      : 'delete it, or take it over with { adoptExisting: true }';
    const problem = `${present.kind} ${keyTextOf(present)} was a kept child of another owner, and adoption is off`;
    return new RuntimeError('ADOPTION_REJECTED', `${problem}; ${fix}`);
  }
  const error = new RuntimeError(
    'ADOPTION_REJECTED',
    `${present.kind} ${keyTextOf(present)} already exists and is not a child of ${owner.kind} ${keyTextOf(owner)}, and adoption is off; ` +
      'use another name, or delete the existing object if its data and dependents may be lost, or apply it with { adoptExisting: true } to delete it with its new owner, ' +
      `or with { owned: false } to set fields without owning it. ${lostOwnerHint(adoption)}`,
  );
  return withOwnerCommand(error, adoption);
}

/** `conflict`: the `APPLY_CONFLICT` of an apply that would have adopted the object. */
export function adoptionConflict({ message, cause, details }: RuntimeError, adoption: Adoption): RuntimeError {
  const error = new RuntimeError('APPLY_CONFLICT', `${message}. ${lostOwnerHint(adoption)}`, { cause, details });
  return withOwnerCommand(error, adoption);
}

/** The rejection of an update that `onImmutable` would have answered by deleting a kept child. */
export function notReplaced(rejection: unknown): unknown {
  if (!isServerStatus(rejection, 422)) return rejection;
  const fix = `onImmutable never replaces a child if the object or its manifest has the annotation ${keepAnnotation}; correct the manifest, or, if the field is immutable and the data may be lost, delete the child yourself`;
  return new StatusError(`${rejection.message}; ${fix}`, rejection as StatusErrorOptions);
}

/** Whether the admission plugin `OwnerReferencesPermissionEnforcement`, which OpenShift turns on, has forbidden a write. */
export function isOwnerChangeForbidden(rejection: unknown): rejection is StatusError {
  return isServerStatus(rejection, 403) && serverTexts.ownerChange.test(rejection.message);
}

/** `keeps`: whether the write was to remove the owner reference. */
export function ownerChangeForbidden(
  rejection: StatusError,
  child: KubeObject,
  { keeps }: { readonly keeps: boolean },
): StatusError {
  const name = `${child.kind} ${keyTextOf(child)}`;
  const problem = keeps
    ? `${name} is not yet protected, and would be deleted with its owner: this cluster requires permission to delete it for removing its owner reference`
    : `${name} cannot become a child: this cluster requires permission to delete it for changing its owner references`;
  const fix = `set deletable: true in the .owns() that declares ${child.kind}, and apply the RBAC manifests again`;
  return new StatusError(`${problem}; ${fix} (${rejection.message})`, rejection as StatusErrorOptions);
}

function lostOwnerHint({ owner }: Adoption): string {
  return `If it was a child of this ${owner.kind} until kubectl replace removed its owner, see err.remedy in the operator's log`;
}

/**
 * Adds the command that restores a lost owner, as a field that only logs show. The message also reaches events and conditions, whose
 * reader may have chosen the name of an object that was never a child, such as kube-system.
 *
 * The command uses the field manager of a content patch, whose entry the next apply removes. Any other would keep the owner in place.
 */
function withOwnerCommand(error: RuntimeError, { kind, present, owner, fieldManager }: Adoption): RuntimeError {
  const { name = '', namespace, ownerReferences = [] } = present.metadata;
  const metadata = canReference(owner, namespace)
    ? { ownerReferences: [...ownerReferences.filter(({ controller }) => controller !== true), controllerRef(owner)] }
    : { labels: { [ownerUidLabel]: owner.metadata.uid } };
  const place = namespace === undefined ? [] : ['-n', namespace];
  const words = [
    'kubectl',
    'patch',
    `${resourceName(kind)}/${name}`,
    ...place,
    `--field-manager=${derivedManager(fieldManager, 'apply')}`,
    '--type=merge',
    '-p',
    JSON.stringify({ metadata }),
  ];
  const condition = `only if it was a child of this ${owner.kind}, with which it will be deleted`;
  const remedy = `${condition}, restore its owner with: ${words.map(shellWord).join(' ')}`;
  return Object.assign(error, { remedy });
}
