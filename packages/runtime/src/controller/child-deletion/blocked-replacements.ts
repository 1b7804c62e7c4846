/** Reports a terminating child for which `onImmutable` has waited too long: once in the log, and as an event while it lasts. */
import { BoundedMap } from '../../bounded-map.ts';
import type { Clock } from '../../clock.ts';
import type { Logger } from '../../logger.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyTextOf } from '../../object/object-key.ts';
import type { EventRecorder } from '../events/event-recorder.ts';
import type { Parent } from '../children/parent.ts';

export interface BlockedReplacementsPorts {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly recorder: EventRecorder;
}

const maxWaitMs = 60_000;
const maxTracked = 1_000;
const garbageCollectorFinalizers = ['foregroundDeletion', 'orphan'];

export class BlockedReplacements {
  readonly #ports: BlockedReplacementsPorts;
  /** By the UID of the child: the finalizers in its last log line. */
  readonly #logged = new BoundedMap<string>(maxTracked);

  constructor(ports: BlockedReplacementsPorts) {
    this.#ports = ports;
  }

  reportIfOverdue(child: KubeObject, { owner, write }: Parent): void {
    const { clock, logger, recorder } = this.#ports;
    if (terminatingForMs(child, clock.wallMs()) <= maxWaitMs) return;
    const { uid = '', finalizers = [] } = child.metadata;
    const title = `${child.kind} ${keyTextOf(child)}`;
    const names = finalizers.join(', ') || 'none';
    const remedy = remedyFor(finalizers);
    if (this.#logged.get(uid) !== names) {
      this.#logged.set(uid, names);
      const fields = { key: keyTextOf(owner), child: title, finalizers, remedy };
      logger.warn('a replacement waits for a child that is still terminating', fields);
    }
    const message = `${title} cannot be recreated while it is terminating (finalizers: ${names}); ${remedy}`;
    void recorder.record(owner, { type: 'Warning', reason: 'ReplacementBlocked', message }, write);
  }
}

/** The `deletionTimestamp` of a pod is the end of its grace period. */
function terminatingForMs({ metadata }: KubeObject, wallMs: number): number {
  const { deletionTimestamp, deletionGracePeriodSeconds = 0 } = metadata;
  if (deletionTimestamp === undefined) return 0;
  return wallMs - Date.parse(deletionTimestamp) + deletionGracePeriodSeconds * 1000;
}

/** No remedy removes a finalizer: without `orphan` the dependents would be deleted, and other finalizers protect data. */
function remedyFor(finalizers: readonly string[]): string {
  if (finalizers.length === 0) return 'check its events and, for a pod, its grace period and its node';
  const collected = finalizers.find((name) => garbageCollectorFinalizers.includes(name));
  if (collected === undefined) return 'check what the controllers of these finalizers wait for';
  return (
    `the garbage collector may still wait for its dependents, or an admission policy may deny the removal of ${collected}; ` +
    'in that case edit the old object to satisfy the policy, or exempt it from the policy'
  );
}
