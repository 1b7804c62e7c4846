/** Namespace: a scope for names, RBAC permissions and quotas. */
import type { Report } from '../builder-error.ts';
import { dnsLabel, type NameRule } from '../check/names.ts';
import type { V1Namespace } from '../gen/core/v1.ts';
import type { Model } from '../kinds/model.ts';
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';
import { ClusterManifest } from '../manifest.ts';

/** Options of a pod security level. */
export interface PodSecurityOptions {
  /** `'audit'` logs a violation, `'warn'` warns the client, and `'enforce'` denies the pod. @default 'enforce' */
  readonly mode?: 'enforce' | 'audit' | 'warn';
  /** Kubernetes version whose rules apply, such as `v1.36`. @default that of the cluster */
  readonly version?: string;
}

/**
 * A Namespace.
 *
 *     new Namespace('shop').podSecurity('restricted')
 *
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/namespaces/
 */
export class Namespace extends ClusterManifest<V1Namespace> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  static readonly apiVersion = 'v1';
  static readonly kind = 'Namespace';
  static readonly plural = 'namespaces';
  static readonly namespaced = false;
  declare static readonly '~object'?: V1Namespace;

  constructor(name: string) {
    super(name);
  }

  /** Wraps a manifest or a client-node model. Keeps unknown fields. */
  static from(object: Model<V1Namespace>): Namespace {
    return new Namespace('').withModel(object);
  }

  /**
   * Sets the labels that apply a Pod Security Standard to the namespace. Further calls add modes.
   * @see https://kubernetes.io/docs/concepts/security/pod-security-admission/
   */
  podSecurity(level: 'privileged' | 'baseline' | 'restricted', options: PodSecurityOptions = {}): this {
    const { mode = 'enforce', version } = optionsOf(options);
    const key = `pod-security.kubernetes.io/${mode}`;
    return this.labels({ [key]: level, ...(version !== undefined && { [`${key}-version`]: version }) });
  }

  protected override get nameRule(): NameRule {
    return dnsLabel;
  }

  protected override check(object: V1Namespace, report: Report): void {
    super.check(object, report);
    for (const mode of ['enforce', 'audit', 'warn']) {
      const key = `pod-security.kubernetes.io/${mode}-version`;
      const version = object.metadata.labels?.[key] ?? 'latest';
      if (/^(latest|v1\.\d+)$/.test(version)) continue;
      report('VALUE', `metadata.labels.${key}`, `"${version}" must be latest or a version such as v1.36`);
    }
  }
}
