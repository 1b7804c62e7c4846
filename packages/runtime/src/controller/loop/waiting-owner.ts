/** Reports the terminating children that keep a deleted owner: in the log, and as an event for users who cannot read that log. */
import type { KubeObject } from '../../object/kube-object.ts';
import { formatKey, keyTextOf } from '../../object/object-key.ts';
import { claimKeyOf } from '../children/bound-volumes.ts';
import type { ContextEnvironment } from '../context/context-environment.ts';
import type { ReconcileFacts } from '../reconcile-state/reconcile-facts.ts';

/** Children have this long to terminate before the event is a warning. */
const gracePeriodMs = 60_000;
/** An event's message has at most 1,024 bytes. */
const namedChildren = 3;
const finalizerRemedy =
  'if they stay, restore the controller that handles their finalizers, or remove those finalizers, which skips their cleanup';

export async function reportWaitingOwner(
  { logger, recorder, clock }: ContextEnvironment,
  { object, active, leadership }: ReconcileFacts,
  terminating: readonly KubeObject[],
): Promise<void> {
  const remedy = remedyFor(terminating);
  logger.info('deleted object waits for its children', {
    key: keyTextOf(object),
    children: terminating.map(nameOf),
    remedy,
  });
  const named = terminating.slice(0, namedChildren).map(withFinalizers);
  const more = terminating.length > named.length ? ` and ${terminating.length - named.length} more` : '';
  const event = {
    reason: 'WaitingForChildren',
    message: `deletion waits for the children ${named.join(', ')}${more}; ${remedy}`,
  };
  const isOverdue = clock.wallMs() >= Date.parse(object.metadata.deletionTimestamp ?? '') + gracePeriodMs;
  // During the grace period, children that disappear one by one share one event.
  await recorder.record(
    object,
    isOverdue ? { ...event, type: 'Warning' } : { ...event, type: 'Normal', fingerprint: event.reason },
    { signal: active.signal, fence: leadership },
  );
}

/** Removing the protection of a bound volume would destroy data that is in use. */
function remedyFor(terminating: readonly KubeObject[]): string {
  const [claim] = terminating.flatMap((child) => claimKeyOf(child) ?? []);
  if (claim === undefined) return finalizerRemedy;
  return `a volume is deleted only after its PersistentVolumeClaim ${formatKey(claim)}; if it stays, delete that claim and the workload that uses it, or let .onDelete() do that; the volume's data is then lost unless its reclaim policy is Retain`;
}

function nameOf(child: KubeObject): string {
  return `${child.kind} ${keyTextOf(child)}`;
}

function withFinalizers(child: KubeObject): string {
  const { finalizers = [] } = child.metadata;
  return finalizers.length === 0 ? nameOf(child) : `${nameOf(child)} (finalizers: ${finalizers.join(', ')})`;
}
