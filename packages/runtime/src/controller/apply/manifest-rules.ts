/**
 * The rules by which `ctx.apply` differs from a plain apply, in the order in which a manifest meets them.
 *
 * k8sop rejects a call that the API server would accept in only three cases, and each check names its own:
 *
 * - Code: the code alone decides. That line fails each time it runs, whatever the spec, the cluster and the timing.
 * - Harm: going on would do harm that a retry cannot undo. It would lose data, take someone else's object, run finished work again, or
 *   grant more than the manifest shows.
 * - Effect: the call would resolve without its effect.
 *
 * In each other case, a rule gives the one right result. docs/reference/context.md has the table for authors.
 *
 * The rules that need the existing object of each attempt are elsewhere: whose object it is (`apply-precheck.ts`), the replicas of a workload
 * (`write/kept-replicas.ts`), and the values of a Secret (`write/erased-data.ts`, `write/overwritten-data.ts`). `child-plan.ts` decides
 * where a child may be.
 */
import { assertKeysHaveValues, assertNoEmptyNames, assertNoSpreadIn } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { SharedInformers } from '../../cache/shared-informers.ts';
import { RuntimeError, type RuntimeErrorCode } from '../../errors.ts';
import { assertFieldsAwaited } from '../../object/assert-awaited.ts';
import { valueAt } from '../../object/json-pointer.ts';
import { asJson, type JsonObject, type KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf } from '../../object/object-key.ts';
import { isKept, keepAnnotation, refersToKind } from '../../object/owner-ref.ts';
import { isSameKind, type ResourceKind } from '../../object/resource-kind.ts';
import type { ConsistentWriter } from '../../write/consistent-writer.ts';
import type { FieldSet } from '../../write/field-set.ts';
import { ignoredFields } from '../../write/merge-patch.ts';
import type { WriteOptions } from '../../write/object-writer.ts';
import {
  type ControllerSpec,
  declaresGroups,
  declaresWrites,
  mayApplyUndeclared,
} from '../contract/controller-spec.ts';
import { includesKind, isKindsIn, type KindsIn } from '../contract/kinds-in.ts';
import type { Advice } from '../diagnostics/advice.ts';
import { mayManifestKeep } from '../ownership/keep-rules.ts';
import { cronJobNameProblem } from './cron-job-name.ts';
import { enforceEgress } from './enforce-egress.ts';
import { withGrantLists, withoutAggregatedRules } from './grant-lists.ts';
import type { SecretKeys } from './secret-keys.ts';
import type { SharedNames } from './shared-names.ts';
import { withoutStringData } from './string-data.ts';
import { assertManifest } from './user-references.ts';

/** What the rules know of the controller, and of the earlier calls of the reconcile. */
export interface RuleScope {
  readonly spec: ControllerSpec;
  readonly informers: Pick<SharedInformers, 'locate' | 'all'>;
  readonly writer: Pick<ConsistentWriter, 'jsonPatch'>;
  readonly advice: Advice;
  readonly owner: KubeObject;
  readonly write: WriteOptions;
  readonly pruned: readonly (ResourceKind | KindsIn)[];
  readonly names: SharedNames;
  readonly secretKeys: SecretKeys;
}

/** A manifest whose kind and namespace are known. */
export interface PlacedManifest {
  readonly kind: ResourceKind;
  readonly desired: KubeObject;
  /** `self`: the reconciled object. `unowned`: the call has `{ owned: false }`. */
  readonly role: 'child' | 'self' | 'unowned';
}

type GivenCheck = (manifest: KubeObject, given: { readonly spec: ControllerSpec; readonly isBuilt: boolean }) => void;
type Rewrite = (desired: KubeObject, role: PlacedManifest['role']) => KubeObject;
type Check = (manifest: PlacedManifest, scope: RuleScope) => void;
/** It returns a promise if it writes the object again. */
type StoredRule = (manifest: PlacedManifest, stored: KubeObject, scope: RuleScope) => Promise<KubeObject> | void;

/** For the manifest as it is given, before its kind is known. `isBuilt`: a builder has validated it. */
export const checksOfGiven: readonly GivenCheck[] = [
  // Code: a promise would be sent as `{}`.
  (manifest) => assertFieldsAwaited(manifest, 'ctx.apply()'),
  // Harm: a user's name or namespace could lead the request to someone else's object.
  (manifest, { spec }) => declaresGroups(spec) && assertManifest(manifest),
  // Code: a spread builder has no fields.
  (manifest, { isBuilt }) => isBuilt || assertNoSpreadIn(manifest),
  // Harm: the stored value may have no other copy.
  (manifest) => hasKeys(manifest) && assertKeysHaveValues(`ctx.apply() of a ${manifest.kind}`, manifest),
  // Harm: empty `resourceNames` grant every object.
  (manifest) => assertNoEmptyNames(manifest, manifest),
];

export const rewrites: readonly Rewrite[] = [
  (desired) => withoutStringData(desired, desired, undefined),
  withoutAggregatedRules,
  (desired, role) => (role === 'child' ? withGrantLists(desired) : desired),
  withoutFalseKeep,
];

export const checksBeforeSend: readonly Check[] = [
  // Code. The declarations also limit what a user's manifest can reach.
  assertDeclared,
  // Code: the prune would delete the child in each reconcile.
  assertNotPruned,
  // Harm: the child that the author wants to keep would be deleted.
  assertKeepValue,
  // Harm: an annotation that is copied from a user's object would make a grant outlive its prune.
  assertKeepsNoGrant,
  // Harm: a Service would send its traffic to the pods of another workload, whose selector is immutable.
  assertNoSharedName,
  // Harm: Kubernetes would delete finished Jobs, which then run again.
  assertNoCronJobName,
  // Harm: the value may have no other copy.
  assertKeepsSecretKeys,
];

export const rulesOfStored: readonly StoredRule[] = [
  // Harm, if someone has set `policyTypes`: the policy would allow more than its manifest shows.
  ({ kind, desired }, stored, { writer, write }) => enforceEgress(writer, { kind, desired, stored }, write),
  // Effect: the API server has dropped the status.
  assertOwnStatusStored,
  warnOfCronJobName,
];

function hasKeys({ apiVersion, kind }: KubeObject): boolean {
  return apiVersion === 'v1' && (kind === 'Secret' || kind === 'ConfigMap');
}

/** Applying the value would overwrite a "true" that someone else has set. */
function withoutFalseKeep(desired: KubeObject): KubeObject {
  if (desired.metadata.annotations?.[keepAnnotation] !== 'false') return desired;
  const { annotations: { [keepAnnotation]: _, ...annotations } = {}, ...metadata } = desired.metadata;
  return { ...desired, metadata: Object.keys(annotations).length === 0 ? metadata : { ...metadata, annotations } };
}

function assertDeclared({ kind, role }: PlacedManifest, { spec }: RuleScope): void {
  if (isSameKind(spec.kind, kind) || declaresWrites(spec, kind)) return;
  if (role === 'child' && mayApplyUndeclared(spec, kind)) return;
  const fix = `add .owns(${kind.kind}), or .uses(${kind.kind}, ['get', 'create', 'patch']) to leave it unwatched`;
  reject(`the operator has not declared the kind ${kind.kind}; ${fix}`);
}

/** It throws whatever the prune has deleted, so that the first test shows the wrong order. */
function assertNotPruned({ desired, role }: PlacedManifest, { pruned }: RuleScope): void {
  const covers = (one: ResourceKind | KindsIn): boolean =>
    isKindsIn(one) ? includesKind([one], desired) : refersToKind(one, desired);
  if (role !== 'child' || !pruned.some(covers)) return;
  const problem = `${desired.kind} ${desired.metadata.name} is applied after a ctx.prune of its kind`;
  reject(`${problem}; call ctx.prune after the last apply`);
}

function assertKeepValue({ desired, role }: PlacedManifest): void {
  const value = desired.metadata.annotations?.[keepAnnotation];
  if (role !== 'child' || value === undefined || value === 'true') return;
  const problem = `the annotation ${keepAnnotation} of ${desired.kind} ${keyTextOf(desired)} is ${JSON.stringify(value)}`;
  reject(`${problem}; write the string "true" or "false"`);
}

function assertKeepsNoGrant({ desired, role }: PlacedManifest, { spec }: RuleScope): void {
  if (role !== 'child' || !isKept(desired) || mayManifestKeep(desired, spec)) return;
  const problem = `${desired.kind} ${keyTextOf(desired)} has the annotation ${keepAnnotation}: "true", so its access would outlast a prune and its owner`;
  const fix =
    "if you copy a user's annotations, copy only selected keys. If the access must stay, omit the annotation, and pass { owned: false }";
  reject(`${problem}; ${fix}`);
}

function assertNoSharedName(manifest: PlacedManifest, scope: RuleScope): void {
  const problem = isKnownAbsent(manifest, scope) ? scope.names.problemWith(manifest.desired) : undefined;
  if (problem !== undefined) reject(problem, 'STATE_CONFLICT');
}

function assertNoCronJobName(manifest: PlacedManifest, scope: RuleScope): void {
  const { desired, role } = manifest;
  if (role !== 'child' && desired.kind !== 'CronJob') return;
  const problem = cronJobNameProblem(scope.informers, scope.owner, desired);
  if (problem !== undefined && isKnownAbsent(manifest, scope)) reject(problem, 'STATE_CONFLICT');
}

function assertKeepsSecretKeys({ desired }: PlacedManifest, { secretKeys }: RuleScope): void {
  const omitted = secretKeys.omittedBy(desired);
  if (omitted.length === 0) return;
  const problem = `Secret ${keyTextOf(desired)} is applied again without ${omitted.join(', ')}, which this reconcile has applied`;
  reject(`${problem}; set all keys in one apply, or add one with ctx.patch`);
}

/** Without a status subresource, the apply owns a part of the status, which the API server may have merged or defaulted. */
function assertOwnStatusStored({ desired }: PlacedManifest, stored: KubeObject, { owner }: RuleScope): void {
  const { status } = asJson(desired);
  if (!status || stored.metadata.uid !== owner.metadata.uid) return;
  const isApplied = stored.metadata.managedFields?.some(
    ({ operation, subresource, fieldsV1 }) =>
      operation === 'Apply' && !subresource && (fieldsV1 as FieldSet | undefined)?.['f:status'] !== undefined,
  );
  if (isApplied === true) return;
  const sent = JSON.parse(JSON.stringify({ status })) as JsonObject; // a Date is sent as a string
  // If a field has changed during the reconcile, the manifest may be an unchanged copy from in between.
  const ignored = ignoredFields(sent, owner, stored).find(({ path }) =>
    sameJson(valueAt(asJson(owner), path), valueAt(asJson(stored), path)),
  );
  if (ignored === undefined) return;
  reject(
    `the API server ignored ${ignored.path.join('.')}; write the status with ctx.setStatus, and omit it from the manifest`,
  );
}

/** Both objects exist already, so the apply has passed. */
function warnOfCronJobName(
  { role }: PlacedManifest,
  stored: KubeObject,
  { informers, owner, advice }: RuleScope,
): void {
  const problem = role === 'child' ? cronJobNameProblem(informers, owner, stored) : undefined;
  if (problem !== undefined) advice.give('K8SOP_CRONJOB_NAME', problem, { apiVersion: 'batch/v1', kind: 'CronJob' });
}

/** A collision of names stops only a creation. An object that exists must still get its updates, so it gets a warning. */
function isKnownAbsent({ kind, desired }: PlacedManifest, { informers }: RuleScope): boolean {
  const key = keyOf(desired);
  const informer = informers.locate(kind, key);
  return informer?.hasSynced === true && informer.get(key) === undefined;
}

function reject(message: string, code: RuntimeErrorCode = 'OPTION_INVALID'): never {
  throw new RuntimeError(code, `ctx.apply(): ${message}`);
}
