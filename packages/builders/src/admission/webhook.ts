/** One webhook of a configuration: its endpoint, its rules and its failure policy. */
import { checkSelector } from '../check/label-syntax.ts';
import { checkWhole } from '../check/numbers.ts';
import { checkOneOf } from '../check/one-of.ts';
import { checkPortNumber } from '../check/ports.ts';
import type { Report } from '../builder-error.ts';
import { Fluent } from '../fluent.ts';
import type { V1MutatingWebhook, V1ValidatingWebhook } from '../gen/admissionregistration.k8s.io/v1.ts';
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';
import { type SelectorLike, selectorOf } from '../meta/selector.ts';
import { appended } from '../overlay.ts';
import { base64 } from '../values/base64.ts';
import { type DurationLike, seconds } from '../values/duration.ts';
import {
  admissionRule,
  type AdmissionOperation,
  type AdmissionRuleOptions,
  checkAdmissionRule,
} from './admission-rule.ts';
import { selectorLimits } from '../limits/selector-limits.ts';
import type { OpenEnumeration } from '../values/open-enumeration.ts';

/** Where a service listens. */
export interface WebhookServiceOptions {
  /** Path of the URL. @default '/' */
  readonly path?: string;
  /** @default 443 */
  readonly port?: number;
}

/**
 * An admission webhook, which the API server calls before it stores an object. By default it speaks `admission.k8s.io/v1` and
 * declares no side effects.
 *
 *     new Webhook('replicas.example.com').service('checks', 'operators').rule(['CREATE'], 'apps', ['deployments'])
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/extensible-admission-controllers/
 */
export class Webhook extends Fluent<V1ValidatingWebhook & V1MutatingWebhook> {
  protected static override readonly guardedCalls: GuardedCalls = { namespaceSelector: 0, objectSelector: 0 };

  constructor(name: string) {
    super({ name });
  }

  /** Wraps a plain value unchanged. */
  static from(webhook: V1ValidatingWebhook | V1MutatingWebhook): Webhook {
    return new Webhook('').lift(webhook);
  }

  /** Calls the webhook through a Service. */
  service(name: string, namespace: string, options: WebhookServiceOptions = {}): this {
    const service = { name, namespace, ...optionsOf(options) };
    return this.with({ clientConfig: this.overlay(this.state.fields.clientConfig ?? {}, { service }, ['url']) });
  }

  /** Calls the webhook at an `https://` URL. */
  url(url: string | undefined): this {
    if (url === undefined) return this;
    return this.with({ clientConfig: this.overlay(this.state.fields.clientConfig ?? {}, { url }, ['service']) });
  }

  /** The CA certificates that verify the webhook, as PEM. @default the API server's trust roots */
  caBundle(pem: string | Uint8Array | undefined): this {
    if (pem === undefined) return this;
    return this.with({ clientConfig: this.overlay(this.state.fields.clientConfig ?? {}, { caBundle: base64(pem) }) });
  }

  /**
   * Matches these operations on resources of an API group; `''` is the core group, `'*'` all.
   *
   * Resources are lower-case plurals. A singular, or a resource of another group, matches nothing, and k8sop cannot detect that.
   */
  rule(
    operations: readonly AdmissionOperation[],
    apiGroup: string,
    resources: readonly string[],
    options?: AdmissionRuleOptions,
  ): this {
    return this.with({
      rules: appended(this.state.fields.rules, admissionRule(operations, apiGroup, resources, options)),
    });
  }

  /** `'Ignore'` admits the request when the call to the webhook fails. @default 'Fail' */
  failurePolicy<S extends string = never>(policy: 'Fail' | 'Ignore' | OpenEnumeration<S> | undefined): this {
    return this.with({ failurePolicy: policy });
  }

  /** Timeout of a call, at most 30 s. @default 10 s */
  timeout<D extends string>(time: DurationLike<D> | undefined): this {
    return this.with({ timeoutSeconds: seconds(time) });
  }

  /**
   * Matches only objects in namespaces with these labels. Replaces the earlier value, also an edit's.
   *
   * `undefined` does not compile. To match all, pass `selector ?? {}`; to match nothing, omit the webhook.
   */
  namespaceSelector(selector: SelectorLike): this {
    const namespaceSelector = selectorOf(selector);
    const call = { name: '.namespaceSelector()', none: 'To match nothing, omit the webhook' };
    return this.with({ namespaceSelector }).withLimitChecks(
      selectorLimits(call, selector, namespaceSelector, (webhook) => webhook.namespaceSelector),
    );
  }

  /**
   * Matches only objects with these labels. Replaces the earlier value, also an edit's.
   *
   * `undefined` does not compile. To match all, pass `selector ?? {}`; to match nothing, omit the webhook.
   */
  objectSelector(selector: SelectorLike): this {
    const objectSelector = selectorOf(selector);
    const call = { name: '.objectSelector()', none: 'To match nothing, omit the webhook' };
    return this.with({ objectSelector }).withLimitChecks(
      selectorLimits(call, selector, objectSelector, (webhook) => webhook.objectSelector),
    );
  }

  /** Adds a CEL condition over `object`, `oldObject` and `request`; all must hold for the webhook to be called. */
  matchCondition(name: string, expression: string | undefined): this {
    if (expression === undefined) return this;
    return this.with({ matchConditions: appended(this.state.fields.matchConditions, { name, expression }) });
  }

  /** `'NoneOnDryRun'` declares that the webhook has side effects, except in a dry run. @default 'None' */
  sideEffects<S extends string = never>(effects: 'None' | 'NoneOnDryRun' | OpenEnumeration<S> | undefined): this {
    return this.with({ sideEffects: effects });
  }

  /** Calls a mutating webhook again when a later webhook has changed the object. @default 'Never' */
  reinvocationPolicy<S extends string = never>(policy: 'Never' | 'IfNeeded' | OpenEnumeration<S> | undefined): this {
    return this.with({ reinvocationPolicy: policy });
  }

  protected override derive(draft: V1ValidatingWebhook): void {
    draft.sideEffects ??= 'None';
    draft.admissionReviewVersions ??= ['v1'];
  }

  protected override check(webhook: V1ValidatingWebhook, report: Report): void {
    checkWebhook(webhook, '', report);
  }

  protected override get apiType(): string {
    return '@admissionregistration.MutatingWebhook';
  }

  protected override subject(webhook: V1ValidatingWebhook): string {
    return `Webhook ${JSON.stringify(webhook.name)}`;
  }
}

/** Reports what the API server rejects in a webhook; `path` is empty or ends where the webhook is. */
export function checkWebhook(webhook: V1ValidatingWebhook, path: string, report: Report): void {
  const at = (field: string): string => (path === '' ? field : `${path}.${field}`);
  if ((webhook.name ?? '').split('.').length < 3) {
    report(
      'NAME',
      at('name'),
      `"${webhook.name}" needs at least three dot-separated segments, as in check.example.com`,
    );
  }
  const { url, service } = webhook.clientConfig ?? {};
  if (webhook.clientConfig === undefined) report('MISSING_CALL', at('clientConfig'), 'call .service() or .url()');
  else checkOneOf(webhook.clientConfig, ['service', 'url'], at('clientConfig'), report);
  if (url !== undefined && !/^https:\/\/[^/?#@]+(\/[^?#]*)?$/.test(url)) {
    report('VALUE', at('clientConfig.url'), `"${url}" must begin with https:// and have neither user nor query`);
  }
  if (service?.port !== undefined) checkPortNumber(service.port, at('clientConfig.service.port'), report);
  if (service?.path && !service.path.startsWith('/')) {
    report('NAME', at('clientConfig.service.path'), `"${service.path}" must begin with '/'`);
  }
  if (!webhook.admissionReviewVersions?.some((version) => version === 'v1' || version === 'v1beta1')) {
    report('VALUE', at('admissionReviewVersions'), 'must include v1, the version that API servers send');
  }
  checkWhole(webhook.timeoutSeconds, at('timeoutSeconds'), report, 1, 30);
  checkSelector(webhook.namespaceSelector, at('namespaceSelector'), report);
  checkSelector(webhook.objectSelector, at('objectSelector'), report);
  for (const [index, rule] of (webhook.rules ?? []).entries())
    checkAdmissionRule(rule, `${at('rules')}[${index}]`, report);
}
