/**
 * Objects that hold our finalizer and are not watched. They may have left the selector while no replica led, or have got the finalizer
 * from a backup or an earlier version, and the selecting watch does not show them.
 */
import type { KubeClient } from '../../client/kube-client.ts';
import { livePages } from '../../client/live-list.ts';
import { isStatusError } from '../../client/status-error.ts';
import { type Clock, sleep } from '../../clock.ts';
import type { Logger } from '../../logger.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf, type ObjectKey } from '../../object/object-key.ts';
import { jitter, type Random } from '../../random.ts';
import { type ControllerSpec, mayHoldUnseen, namespacesOf } from '../controller-spec.ts';
import { ownFinalizers } from './own-finalizers.ts';

/** How often all objects are listed. */
const INTERVAL_MS = 600_000;
/** After a list that failed. */
const RETRY_MS = 10_000;

export interface DeselectedOptions {
  readonly spec: ControllerSpec;
  readonly client: Pick<KubeClient, 'listPage'>;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly isCached: (key: ObjectKey) => boolean;
  readonly found: (object: KubeObject) => void;
  readonly signal: AbortSignal;
}

/** Looks for them at once and from time to time, until the signal aborts. */
export async function followDeselected(options: DeselectedOptions): Promise<void> {
  const { spec, clock, random, logger, signal } = options;
  while (mayHoldUnseen(spec) && !signal.aborted) {
    let waitMs = INTERVAL_MS;
    try {
      await lookOnce(options);
    } catch (error) {
      waitMs = RETRY_MS;
      if (!signal.aborted) logger.debug('objects outside the selector cannot be listed; retrying', { err: error });
    }
    await sleep(clock, jitter(random, waitMs, 0.1), { signal }).catch(() => undefined);
  }
}

/** Lists all objects, without a selector. Namespaces that may not be listed are left out. */
async function lookOnce(options: DeselectedOptions): Promise<void> {
  const { spec, client, signal } = options;
  const { namespaces } = namespacesOf(spec, spec.kind);
  const all = namespaces === undefined ? [undefined] : [...namespaces, ...(spec.earlier?.namespaces ?? [])];
  for (const namespace of all) {
    const scope = { metadataOnly: true, ...(namespace === undefined ? {} : { namespace }) };
    try {
      for await (const page of livePages(client, spec.kind, { ...scope, signal })) {
        for (const object of page) if (!options.isCached(keyOf(object))) judge(object, options);
      }
    } catch (error) {
      if (!isStatusError(error, 403)) throw error;
    }
  }
}

function judge(object: KubeObject, { spec, logger, found }: DeselectedOptions): void {
  if (ownFinalizers(spec, object, false).length > 0) found(object);
  else tellUnclaimed(object, spec, logger);
}

/** Our finalizer keeps a deleted object, and another selection marked it, or none: an earlier version of this program may have. */
function tellUnclaimed(object: KubeObject, { finalizer = '' }: ControllerSpec, logger: Logger): void {
  const { finalizers = [], deletionTimestamp, annotations } = object.metadata;
  if (deletionTimestamp === undefined || !finalizers.includes(finalizer)) return;
  logger.warn('deleted object outside the selector is held back', {
    key: keyTextOf(object),
    finalizer,
    markedBy: annotations?.[finalizer] ?? null,
    remedy: 'when no other controller selects it, name the earlier selector in .adoptFrom({ selectors })',
  });
}
