/**
 * An entry in the owner's `managedFields`, with which the API server records an orphan deletion while no operator watches.
 *
 * The entry owns two finalizers that the owner does not have. A DELETE with `--cascade=orphan` adds the finalizer `orphan` without touching
 * `managedFields`. The garbage collector's patch later removes that finalizer, and the API server then removes it from the entry. The second
 * finalizer keeps the entry from becoming empty, so that an entry which someone has dropped is not mistaken for an orphan deletion.
 *
 * Kubernetes does not specify this, so `e2e/test/orphan-mark.test.ts` checks it on each supported version.
 */
import type { Change } from '../../cache/informer.ts';
import type { JsonPatchOperation } from '../../client/kube-client.ts';
import { isDenied, isServerStatus } from '../../client/status-error.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf } from '../../object/object-key.ts';
import { orphanManager } from '../../object/orphan-manager.ts';
import type { FieldSet } from '../../write/field-set.ts';
import type { WriteOptions } from '../../write/object-writer.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import { type FinalizerPorts, patchWithRetry } from './finalizer-writes.ts';

const orphanItem = 'v:"orphan"';
const fieldsV1 = { 'f:metadata': { 'f:finalizers': { [orphanItem]: {}, [`v:"${orphanManager}"`]: {} } } };

/** `tripped`: the finalizer `orphan` has come and gone since the owner was marked. */
export function orphanMarkOf({ metadata }: KubeObject): 'absent' | 'intact' | 'tripped' {
  const entry = metadata.managedFields?.find(({ manager }) => manager === orphanManager);
  const items = (entry?.fieldsV1 as FieldSet | undefined)?.['f:metadata']?.['f:finalizers'];
  if (items === undefined) return 'absent';
  return orphanItem in items ? 'intact' : 'tripped';
}

/** Only this change asks for a new mark. An absent mark alone does not, or k8sop would loop beside a webhook that strips `managedFields`. */
export function losesOrphanMark(change: Change<KubeObject>): boolean {
  return (
    change.type === 'updated' && orphanMarkOf(change.previous) === 'intact' && orphanMarkOf(change.object) === 'absent'
  );
}

/** Sends nothing if the mark is intact. An owner that may not be changed stays unmarked, as it stays without an inventory. */
export async function markOwner(
  ports: FinalizerPorts & { readonly spec: ControllerSpec },
  owner: KubeObject,
  options: WriteOptions,
): Promise<void> {
  if (!needsMark(owner)) return;
  const { kind } = ports.spec;
  try {
    // A cache drops some entries, and the patch must keep them all.
    const live = await ports.client.get(kind, keyOf(owner), { signal: options.signal });
    if (live === undefined || live.metadata.uid !== owner.metadata.uid) return;
    const change = { what: 'managedFields', options, build: markPatch, skipIfTerminating: true };
    await patchWithRetry(ports, kind, live, change);
  } catch (error) {
    if (!isDenied(error) && !isServerStatus(error, 403) && !isServerStatus(error, 422)) throw error;
  }
}

/** An owner that is not being deleted can have a tripped mark too, if it was restored from a backup of a terminating one. */
function needsMark(owner: KubeObject): boolean {
  return owner.metadata.deletionTimestamp === undefined && orphanMarkOf(owner) !== 'intact';
}

function markPatch(live: KubeObject): readonly JsonPatchOperation[] | undefined {
  if (!needsMark(live)) return undefined;
  const { managedFields = [], resourceVersion } = live.metadata;
  const { apiVersion } = live;
  const mark = { manager: orphanManager, operation: 'Apply', apiVersion, fieldsType: 'FieldsV1', fieldsV1 };
  const others = managedFields.filter(({ manager }) => manager !== orphanManager);
  return [
    { op: 'test', path: '/metadata/resourceVersion', value: resourceVersion },
    { op: 'add', path: '/metadata/managedFields', value: [...others, mark] },
  ];
}
