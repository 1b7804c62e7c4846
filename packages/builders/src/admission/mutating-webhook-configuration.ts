/** MutatingWebhookConfiguration: webhooks that may change objects before they are stored. */
import type { Report } from '../builder-error.ts';
import { checkDuplicates } from '../check/duplicates.ts';
import type { V1MutatingWebhookConfiguration } from '../gen/admissionregistration.k8s.io/v1.ts';
import type { Model } from '../kinds/model.ts';
import { type GuardedCalls } from '../guard-calls.ts';
import { ClusterManifest } from '../manifest.ts';
import { appended } from '../overlay.ts';
import { checkWebhook, type Webhook } from './webhook.ts';

/**
 * A MutatingWebhookConfiguration.
 *
 *     new MutatingWebhookConfiguration('defaults').webhook(new Webhook('labels.example.com').service('defaults', 'operators'))
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/
 */
export class MutatingWebhookConfiguration extends ClusterManifest<V1MutatingWebhookConfiguration> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'admissionregistration.k8s.io/v1';
  static readonly kind = 'MutatingWebhookConfiguration';
  static readonly plural = 'mutatingwebhookconfigurations';
  static readonly namespaced = false;
  declare static readonly '~object'?: V1MutatingWebhookConfiguration;

  constructor(name: string) {
    super(name);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1MutatingWebhookConfiguration>): MutatingWebhookConfiguration {
    return new MutatingWebhookConfiguration('').withModel(object);
  }

  /** Adds a webhook. */
  webhook(webhook: Webhook | undefined): this {
    if (webhook === undefined) return this;
    const added = webhook.unchecked();
    const next = this.with({ webhooks: appended(this.state.fields.webhooks, added) });
    return next.withLimitChecksOf(webhook, added, ({ webhooks }) => webhooks);
  }

  protected override check(object: V1MutatingWebhookConfiguration, report: Report): void {
    super.check(object, report);
    checkDuplicates(object.webhooks, ({ name }) => name, 'webhook', 'webhooks', report);
    for (const [index, webhook] of (object.webhooks ?? []).entries()) {
      checkWebhook(webhook, `webhooks[${index}]`, report);
    }
  }
}
