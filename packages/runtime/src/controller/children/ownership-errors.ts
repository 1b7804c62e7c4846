/** The errors of an apply that may not make an existing object a child, each with its ways out. Pure. */
import { shellWord } from '@k8sop/builders/syntax';
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyTextOf } from '../../object/object-key.ts';
import { controllerRef, ownerUidLabel } from '../../object/owner-ref.ts';
import { type ResourceKind, resourceName } from '../../object/resource-kind.ts';
import { canReference, type Holder } from './child-ownership.ts';

/** An existing object, and the owner that applies it. */
interface Claim {
  readonly kind: ResourceKind;
  readonly present: KubeObject;
  readonly owner: KubeObject;
}

export function ownerTaken(present: KubeObject, holder: Holder, mayWrite: boolean): RuntimeError {
  const shared = mayWrite ? 'apply it with { owned: false }' : 'let every owner apply it with { owned: false }';
  return new RuntimeError(
    'OWNER_TAKEN',
    `${present.kind} ${keyTextOf(present)} belongs to ${holder.name}; give each owner a child of its own, or ${shared}`,
  );
}

export function adoptionRejected(claim: Claim): RuntimeError {
  const { present, owner } = claim;
  return new RuntimeError(
    'ADOPTION_REJECTED',
    `${present.kind} ${keyTextOf(present)} already exists and is not a child of ${owner.kind} ${keyTextOf(owner)}, and adoption is off; ` +
      'use another name or delete the existing object, or apply it with { adoptExisting: true } to delete it with its new owner, ' +
      `or with { owned: false } to set fields without owning it. ${lostOwnerHint(claim)}`,
  );
}

/** `conflict`: the `APPLY_CONFLICT` of an apply that would have adopted the object. */
export function adoptionConflict({ message, cause, details }: RuntimeError, claim: Claim): RuntimeError {
  return new RuntimeError('APPLY_CONFLICT', `${message}. ${lostOwnerHint(claim)}`, { cause, details });
}

function lostOwnerHint({ kind, present, owner }: Claim): string {
  const { name = '', namespace } = present.metadata;
  const metadata = canReference(owner, namespace)
    ? { ownerReferences: [...(present.metadata.ownerReferences ?? []), controllerRef(owner)] }
    : { labels: { [ownerUidLabel]: owner.metadata.uid } };
  const place = namespace === undefined ? [] : ['-n', namespace];
  const words = [
    'kubectl',
    'patch',
    `${resourceName(kind)}/${name}`,
    ...place,
    '--type=merge',
    '-p',
    JSON.stringify({ metadata }),
  ];
  const cause = `If it was a child of this ${owner.kind}, kubectl replace has probably removed its owner`;
  return `${cause}; this restores the owner and keeps the object: ${words.map(shellWord).join(' ')}`;
}
