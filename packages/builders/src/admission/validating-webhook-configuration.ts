/** ValidatingWebhookConfiguration: webhooks that may deny requests. */
import type { Report } from '../builder-error.ts';
import { checkDuplicates } from '../check/duplicates.ts';
import type { V1ValidatingWebhookConfiguration } from '../gen/admissionregistration.k8s.io/v1.ts';
import type { Model } from '../kinds/model.ts';
import { type GuardedCalls } from '../guard-calls.ts';
import { ClusterManifest } from '../manifest.ts';
import { appended } from '../overlay.ts';
import { checkWebhook, type Webhook } from './webhook.ts';

/**
 * A ValidatingWebhookConfiguration.
 *
 *     new ValidatingWebhookConfiguration('checks').webhook(new Webhook('replicas.example.com').service('checks', 'operators'))
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/
 */
export class ValidatingWebhookConfiguration extends ClusterManifest<V1ValidatingWebhookConfiguration> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'admissionregistration.k8s.io/v1';
  static readonly kind = 'ValidatingWebhookConfiguration';
  static readonly plural = 'validatingwebhookconfigurations';
  static readonly namespaced = false;
  declare static readonly '~object'?: V1ValidatingWebhookConfiguration;

  constructor(name: string) {
    super(name);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1ValidatingWebhookConfiguration>): ValidatingWebhookConfiguration {
    return new ValidatingWebhookConfiguration('').withModel(object);
  }

  /** Adds a webhook. */
  webhook(webhook: Webhook | undefined): this {
    if (webhook === undefined) return this;
    const added = webhook.unchecked();
    const next = this.with({ webhooks: appended(this.state.fields.webhooks, added) });
    return next.withLimitChecksOf(webhook, added, ({ webhooks }) => webhooks);
  }

  protected override check(object: V1ValidatingWebhookConfiguration, report: Report): void {
    super.check(object, report);
    checkDuplicates(object.webhooks, ({ name }) => name, 'webhook', 'webhooks', report);
    for (const [index, webhook] of (object.webhooks ?? []).entries()) {
      checkWebhook(webhook, `webhooks[${index}]`, report);
    }
  }
}
