/** Runs an operator's controllers against the copy: without election, probes or outside triggers, and with every handler observed. */
import { type Connection, partsOf, reconciles, runControllers } from '@k8sop/operator-core';
import type { AnyKind, Clock, Handler, LeadershipGate, Logger } from '@k8sop/runtime';
import { type ControllerSpec, openGate } from '@k8sop/runtime/internal';
import type { OperatorAccess, RunningWebhooks } from '@k8sop/webhooks';
import type { PlannedOperator } from '../input/operator-needs.ts';

export interface OperatorRunOptions {
  readonly clock: Clock;
  readonly logger: Logger;
  readonly connection: Connection;
  readonly webhooks: RunningWebhooks | undefined;
  /** Wraps each handler. */
  readonly observed: (handler: Handler<AnyKind>) => Handler<AnyKind>;
  /** Called when the caches have synced, before the first reconcile. */
  readonly onSynced: () => void;
  readonly signal: AbortSignal;
}

/** Resolves after `signal` has aborted and the controllers have stopped. */
export function runPlanned(operator: PlannedOperator, options: OperatorRunOptions): Promise<void> {
  const { clock, logger, connection, webhooks, observed, onSynced, signal } = options;
  const { controllers, settings } = partsOf(operator);
  const planned = ({ reconcile, onDelete, ...spec }: ControllerSpec): ControllerSpec => ({
    ...spec,
    planning: true,
    sources: [], // a source may consume a real queue, and every object is reconciled anyway
    reconcile: observed(reconcile),
    ...(onDelete === undefined ? {} : { onDelete: observed(onDelete) }),
  });
  const election: LeadershipGate = {
    ...openGate,
    async run(lead, stop) {
      onSynced();
      await openGate.run(lead, stop);
    },
  };
  // Without a controller, the manager never runs its election.
  const served = controllers.some(({ spec }) => reconciles(spec))
    ? webhooks
    : webhooks && { ...webhooks, attach: (access: OperatorAccess) => (webhooks.attach(access), onSynced()) };
  return runControllers(
    controllers.map(({ spec }) => ({ spec: planned(spec) })),
    { name: settings.name, election, logger, webhooks: served, probes: false, drainTimeoutMs: 0 },
    { signal },
    clock,
    connection,
  );
}
