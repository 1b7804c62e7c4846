import type { Trigger } from '../../queue/trigger.ts';
import { titleOf } from './reconcile-report.ts';

/** A trigger of the object `key` in words that follow "because". `hasNewSpec` is undefined if that is not known. */
export function describeTrigger(trigger: Trigger, key: string, hasNewSpec: boolean | undefined): string {
  switch (trigger.reason) {
    case 'initial':
      return 'the controller started';
    case 'created':
      return 'it was created';
    case 'updated':
      if (hasNewSpec === undefined) return 'it changed';
      return hasNewSpec ? 'its spec changed' : 'its metadata or status changed';
    case 'deleted':
      return 'it was deleted';
    case 'owned':
    case 'watched':
      if (trigger.kind === undefined) return 'a source enqueued it';
      return trigger.name === undefined
        ? `the watch of ${trigger.kind} started or ended`
        : `${titleOf(trigger, key)} changed`;
    case 'requeue':
      return 'a requeue was due';
    case 'retry':
      return 'a retry was due';
    case 'resync':
      return 'a resync was due';
  }
}
