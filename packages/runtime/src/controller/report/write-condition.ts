/** Writes a condition about a reconcile that has ended. */
import type { KubeClient } from '../../client/kube-client.ts';
import type { Clock } from '../../clock.ts';
import type { Leadership } from '../../leadership-gate.ts';
import type { ConditionInput } from '../../object/conditions.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf } from '../../object/object-key.ts';
import type { ConsistentWriter } from '../../write/consistent-writer.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import { StatusWriter } from '../status/status-writer.ts';

export const failedReason = 'ReconcileFailed';
/** The write holds a worker, and the reconcile's own signal may have aborted already. */
export const writeLimitMs = 5_000;

export interface WriteConditionPorts {
  readonly spec: ControllerSpec;
  readonly client: KubeClient;
  readonly writer: ConsistentWriter;
  readonly clock: Clock;
}

interface WriteConditionOptions {
  readonly signal: AbortSignal;
  readonly fence: Leadership;
  /** Whether the condition gets an `observedGeneration`. @default true */
  readonly observesGeneration?: boolean;
}

/** The write has the resourceVersion of `object` as its precondition. */
export async function writeCondition(
  { spec, client, writer, clock }: WriteConditionPorts,
  object: KubeObject,
  condition: ConditionInput,
  { signal, fence, observesGeneration = true }: WriteConditionOptions,
): Promise<void> {
  const { kind, name: controller, fieldManager } = spec;
  const status = new StatusWriter({
    writer,
    clock,
    kind,
    object,
    demandsVersion: true,
    observesGeneration,
    exists: async () => (await client.get(kind, keyOf(object), { signal }))?.metadata.uid === object.metadata.uid,
    fieldManager,
    write: { controller, runOf: keyTextOf(object), fieldManager, signal, fence },
    onTaken: () => {},
  });
  await status.setConditions([condition]);
  status.assertWritten();
}
