/** The state that every operation of the server works on; one per running server. */
import type { Clock } from '../store/clock.ts';
import type { ObjectStore } from '../store/object-store.ts';
import type { RandomSource } from '../store/random-source.ts';
import type { WatchHub } from '../watch/watch-hub.ts';
import type { WebhookClient } from '../admission/webhooks/webhook-client.ts';
import type { AtomicSteps } from './atomic-steps.ts';
import type { AccountTokens } from './auth/account-tokens.ts';
import type { Authorizer } from './auth/authorizer.ts';
import type { ResourceRegistry } from './resource/resource-registry.ts';

export interface ApiCore {
  readonly store: ObjectStore;
  readonly registry: ResourceRegistry;
  readonly watches: WatchHub;
  readonly authorizer: Authorizer;
  readonly tokens: AccountTokens;
  /** `true`: pods must name a ServiceAccount that exists. `'tokens'`: they get a token whether or not it does. */
  readonly serviceAccounts: boolean | 'tokens';
  /** Work that may call a webhook runs in one of these steps. */
  readonly steps: AtomicSteps;
  readonly webhooks: WebhookClient;
  /** Frozen during a step. */
  readonly clock: Clock;
  readonly random: RandomSource;
}
