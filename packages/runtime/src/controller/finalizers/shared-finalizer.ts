/** Notices two installations that divide their objects with `.where()`. They share a finalizer, so each finalizes the other's objects. */
import type { Change } from '../../cache/informer.ts';
import type { Logger } from '../../logger.ts';
import type { KubeObject } from '../../object/kube-object.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';

interface Ports {
  readonly spec: Pick<ControllerSpec, 'finalizer'>;
  readonly logger: Logger;
  readonly isStandby: () => boolean;
}

export class SharedFinalizer {
  readonly #ports: Ports;
  /** By key, the UIDs of the objects that lack the finalizer, and whose changes the predicate has all rejected. */
  readonly #ignored = new Map<string, string | undefined>();
  #hasWarned = false;

  constructor(ports: Ports) {
    this.#ports = ports;
  }

  /** The object is gone, or this controller works on it. */
  forget(key: string): void {
    this.#ignored.delete(key);
  }

  /** The predicate has rejected another writer's change. An object that appears with the finalizer, as from a backup, proves nothing. */
  noteRejected(key: string, { type, object }: Change<KubeObject>): void {
    const { spec, logger, isStandby } = this.#ports;
    const { finalizer } = spec;
    if (finalizer === undefined) return;
    const { uid, finalizers } = object.metadata;
    if (finalizers?.includes(finalizer) !== true) {
      if (type === 'added') this.#ignored.set(key, uid);
      return;
    }
    const wasIgnored = this.#ignored.get(key) === uid;
    this.forget(key);
    // For a standby, its own leader is another writer.
    if (!wasIgnored || isStandby() || this.#hasWarned) return;
    this.#hasWarned = true;
    const message =
      'another writer added our finalizer to an object that .where() rejects; this operator will finalize it';
    const remedy = '.where() filters changes, not objects; divide objects between installations with .selector()';
    logger.warn(message, { key, finalizer, remedy });
  }
}
