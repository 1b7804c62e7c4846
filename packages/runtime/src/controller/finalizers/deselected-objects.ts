/**
 * Objects that hold our finalizer and are not watched. They may have left the selector while there was no leader, or
 * have got the finalizer from a backup or an earlier version, and the selecting watch does not show them.
 */
import type { KubeClient } from '../../client/kube-client.ts';
import { livePages } from '../../client/live-list.ts';
import { isStatusError } from '../../client/status-error.ts';
import { type Clock, sleep } from '../../clock.ts';
import type { Logger } from '../../logger.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import { keyOf, keyTextOf, type ObjectKey } from '../../object/object-key.ts';
import { jitter, type Random } from '../../random.ts';
import { type ControllerSpec, mayHoldUnseen, namespacesOf } from '../contract/controller-spec.ts';
import { ownFinalizers } from './own-finalizers.ts';

/** How often all objects are listed. */
const intervalMs = 600_000;
/** The maximum number of objects in one warning. */
const maxNamed = 20;
/** After a list that failed. */
const retryMs = 10_000;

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

/** Lists them immediately and then periodically, until the signal aborts. */
export async function followDeselected(options: DeselectedOptions): Promise<void> {
  const { spec, clock, random, logger, signal } = options;
  const reported = new Set<string | undefined>();
  while (mayHoldUnseen(spec) && !signal.aborted) {
    let waitMs = intervalMs;
    try {
      reportOtherSelectors(await scanOnce(options), reported, options);
    } catch (error) {
      waitMs = retryMs;
      if (!signal.aborted) logger.debug('objects outside the selector cannot be listed; retrying', { err: error });
    }
    await sleep(clock, jitter(random, waitMs, 0.1), { signal }).catch(() => undefined);
  }
}

/**
 * Lists all objects without a selector, except in namespaces where that is forbidden.
 * @returns the objects that hold our finalizer for another selector: that of another controller, or of an earlier version of this one
 */
async function scanOnce(options: DeselectedOptions): Promise<readonly KubeObject[]> {
  const { spec, client, signal, isCached, found } = options;
  const ofOtherSelectors: KubeObject[] = [];
  const { namespaces } = namespacesOf(spec, spec.kind);
  const all = namespaces === undefined ? [undefined] : [...namespaces, ...(spec.earlier?.namespaces ?? [])];
  for (const namespace of all) {
    const scope = { metadataOnly: true, ...(namespace === undefined ? {} : { namespace }) };
    try {
      for await (const page of livePages(client, spec.kind, { ...scope, signal })) {
        for (const object of page.filter((one) => !isCached(keyOf(one)))) {
          if (ownFinalizers(spec, object, false).length > 0) found(object);
          else if (object.metadata.finalizers?.includes(spec.finalizer ?? '')) ofOtherSelectors.push(object);
        }
      }
    } catch (error) {
      if (!isStatusError(error, 403)) throw error;
    }
  }
  return ofOtherSelectors;
}

/** Reports each deleted object at every scan, and the others once for each selector that marked them. */
function reportOtherSelectors(
  objects: readonly KubeObject[],
  reported: Set<string | undefined>,
  { spec, logger }: DeselectedOptions,
): void {
  const { finalizer = '' } = spec;
  const markOf = ({ metadata }: KubeObject): string | undefined => metadata.annotations?.[finalizer];
  const fieldsFor = (mark: string | undefined) => ({
    finalizer,
    markedBy: mark ?? null,
    remedy: `unless another controller selects it, add .adoptFrom({ selectors: [${JSON.stringify(mark ?? '')}] })`,
  });
  const notDeleted = new Map<string | undefined, string[]>();
  for (const object of objects) {
    const mark = markOf(object);
    if (object.metadata.deletionTimestamp !== undefined) {
      logger.warn('deleted object outside the selector is blocked by our finalizer', {
        key: keyTextOf(object),
        ...fieldsFor(mark),
      });
    } else if (!reported.has(mark)) {
      if (!notDeleted.has(mark)) notDeleted.set(mark, []);
      notDeleted.get(mark)?.push(keyTextOf(object));
    }
  }
  for (const [mark, keys] of notDeleted) {
    reported.add(mark);
    const fields = { keys: keys.slice(0, maxNamed), count: keys.length, ...fieldsFor(mark) };
    logger.warn('objects outside the selector hold our finalizer, and would stay Terminating when deleted', fields);
  }
}
