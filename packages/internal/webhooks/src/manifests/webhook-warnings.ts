/** Warns about rules for Pods that are valid, but seldom do what their author wants. */
import { ruleWebhooks } from '../admission/rule-configuration.ts';
import type { WebhookSpec } from '../admission/webhook-needs.ts';

const missesDebugging =
  '.validate(Pod) does not see the containers that `kubectl debug` adds; ' +
  "use .validate(Pod, { on: ['CREATE', 'UPDATE'] }, fn) with the default subresources, or confirm the gap with subresources: []";
const blocksUpdates =
  '.mutate(Pod) on UPDATE makes the updates of existing pods fail if it changes their immutable spec; ' +
  "give the rule on: ['CREATE'], or change only labels and annotations in an update";

export function webhookWarnings(specs: readonly WebhookSpec[]): readonly string[] {
  const rules = specs.flatMap(ruleWebhooks).filter(({ kind }) => kind.apiVersion === 'v1' && kind.kind === 'Pod');
  const hasGap = rules.some(
    ({ type, on, subresources }) =>
      type === 'validate' &&
      on.some((operation) => operation !== 'DELETE') &&
      subresources?.length !== 0 &&
      subresources?.includes('ephemeralcontainers') !== true,
  );
  const mutatesUpdates = rules.some(({ type, on }) => type === 'mutate' && on.includes('UPDATE'));
  return [...(hasGap ? [missesDebugging] : []), ...(mutatesUpdates ? [blocksUpdates] : [])];
}
