/**
 * The API server derives the `policyTypes` of a NetworkPolicy only while it has none, so it ignores egress rules that are added later. This
 * adds the type that a new policy would have got. It never removes one: an emptied list of rules must keep denying all.
 */
import { RuntimeError } from '../../errors.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf } from '../../object/object-key.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import type { ConsistentWriter } from '../../write/consistent-writer.ts';
import type { FieldSet } from '../../write/field-set.ts';
import type { WriteOptions } from '../../write/object-writer.ts';
import { policyTypesManager } from '../../write/policy-types-manager.ts';
import { policySpecOf } from './grant-lists.ts';

interface AppliedPolicy {
  readonly kind: ResourceKind;
  readonly desired: KubeObject;
  readonly stored: KubeObject;
}

/** The patched policy, or nothing if `stored` needs no patch. @throws RuntimeError `STATE_CONFLICT` if someone has chosen the stored types */
export function enforceEgress(
  writer: Pick<ConsistentWriter, 'jsonPatch'>,
  { kind, desired, stored }: AppliedPolicy,
  write: WriteOptions,
): Promise<KubeObject> | undefined {
  const { egress, policyTypes } = policySpecOf(desired) ?? {};
  if (!Array.isArray(egress) || egress.length === 0 || policyTypes) return undefined;
  const storedTypes = policySpecOf(stored)?.['policyTypes'];
  if (!Array.isArray(storedTypes) || storedTypes.includes('Egress')) return undefined;
  assertTypesAreDerived(stored);
  const operations = [
    { op: 'test', path: '/metadata/uid', value: stored.metadata.uid },
    { op: 'test', path: '/spec/policyTypes', value: storedTypes },
    { op: 'add', path: '/spec/policyTypes/-', value: 'Egress' },
  ] as const;
  return writer.jsonPatch(kind, keyOf(stored), operations, { ...write, fieldManager: policyTypesManager });
}

function assertTypesAreDerived(policy: KubeObject): void {
  const setter = policy.metadata.managedFields?.find(
    ({ fieldsV1 }) => (fieldsV1 as FieldSet | undefined)?.['f:spec']?.['f:policyTypes'] !== undefined,
  );
  if (setter === undefined) return;
  const problem = `the egress rules of NetworkPolicy ${keyTextOf(policy)} have no effect, because ${setter.manager} has set spec.policyTypes without Egress`;
  const fix = "set policyTypes: ['Ingress', 'Egress'] in the manifest, or remove the rules";
  throw new RuntimeError('STATE_CONFLICT', `ctx.apply(): ${problem}; ${fix}`);
}
