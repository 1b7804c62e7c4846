/**
 * How a node begins: as the member it was, as the initial member, or by joining. The membership ConfigMap decides, so an empty node
 * that finds it never bootstraps a second cluster, and an unreachable API server never leads to a guess. Without a ConfigMap,
 * `bootstrap-rule.ts` decides, once the other replicas have been asked.
 */
import { randomUUID } from 'node:crypto';
import { type BootstrapOptions, configurationOf, type NodeId } from '@k8sop/raft-core';
import type { MembershipRecord, MembershipConfigMap } from './membership-config-map.ts';
import type { OpenedStorage } from '../protocol/participating-node.ts';

export type Beginning =
  /** A member already: its own storage knows the cluster. */
  | { readonly type: 'resume' }
  | { readonly type: 'bootstrap'; readonly bootstrap: BootstrapOptions }
  | { readonly type: 'join'; readonly contacts: readonly NodeId[] }
  /** No cluster is recorded: ask the other replicas whether there is one. */
  | { readonly type: 'search' };

/** Pure: decides from an opened storage and the membership ConfigMap. */
export function beginningOf(storage: OpenedStorage, record: MembershipRecord | undefined): Beginning {
  const { identity, id } = storage;
  if (hasLog(storage)) return { type: 'resume' };
  if (record !== undefined && isInitialMember(storage, record)) {
    const { founder, clusterId, generation } = record;
    const configuration = configurationOf([founder]); // crashed between creating the ConfigMap and the first entry
    return { type: 'bootstrap', bootstrap: { clusterId, generation, configuration } };
  }
  if (identity.clusterId !== '') return { type: 'resume' }; // was admitted, and has not been sent an entry yet
  if (record === undefined) return { type: 'search' };
  const { founder } = record;
  const others = [...record.voters, founder].map((member) => member.id).filter((other) => other !== id);
  return { type: 'join', contacts: [...new Set(others)] };
}

export interface BeginOptions {
  readonly storage: OpenedStorage;
  readonly configMap: MembershipConfigMap;
  readonly signal: AbortSignal;
  /** Called for each failure to read the membership ConfigMap, before the retry. */
  readonly onRetry: (error: unknown, delayMs: number) => void;
  readonly sleep: (delayMs: number) => Promise<void>;
}

const firstRetryMs = 250;
const lastRetryMs = 5_000;

/** Reads the membership ConfigMap, and retries without a limit. @throws only the signal's reason. */
export async function decideBeginning({
  storage,
  configMap,
  signal,
  onRetry,
  sleep,
}: BeginOptions): Promise<Beginning> {
  if (hasLog(storage)) return { type: 'resume' };
  for (let delayMs = firstRetryMs; ; delayMs = Math.min(lastRetryMs, delayMs * 2)) {
    signal.throwIfAborted();
    try {
      return beginningOf(storage, (await configMap.read(signal))?.record);
    } catch (error) {
      signal.throwIfAborted();
      onRetry(error, delayMs);
      await sleep(delayMs);
    }
  }
}

/** A new cluster, with this node as its initial member. */
export function bootstrapRecord({ id, identity }: OpenedStorage): MembershipRecord {
  const founder = { id, uuid: identity.uuid };
  return { clusterId: randomUUID(), generation: 1, founder, voters: [founder], pendingVoters: null };
}

function hasLog({ identity, lastIndex }: OpenedStorage): boolean {
  return lastIndex > 0 && identity.clusterId !== '';
}

/** Where there are other voters, the bootstrap was completed: this storage is a copy from before it. */
function isInitialMember(
  { identity, id }: OpenedStorage,
  { founder, voters, pendingVoters }: MembershipRecord,
): boolean {
  const isAlone = [...voters, ...(pendingVoters ?? [])].every(({ uuid }) => uuid === founder.uuid);
  return isAlone && founder.id === id && founder.uuid === identity.uuid;
}
