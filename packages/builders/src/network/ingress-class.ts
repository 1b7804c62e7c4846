/** IngressClass: which controller serves ingresses of a class. */
import type { Report } from '../builder-error.ts';
import { checkName, domainPath } from '../check/names.ts';
import type { V1IngressClass, V1IngressClassParametersReference } from '../gen/networking.k8s.io/v1.ts';
import { type GuardedCalls, optionsOf } from '../guard-calls.ts';
import type { KindToken } from '../kinds/kind-token.ts';
import type { Model } from '../kinds/model.ts';
import { ClusterManifest } from '../manifest.ts';

/** Calls an IngressClass needs. */
export type IngressClassCalls = '.controller()';

class IngressClassBuilder<M extends IngressClassCalls = IngressClassCalls> extends ClusterManifest<V1IngressClass, M> {
  static readonly apiVersion = 'networking.k8s.io/v1';
  static readonly kind = 'IngressClass';
  static readonly plural = 'ingressclasses';
  static readonly namespaced = false;

  protected static override readonly guardedCalls: GuardedCalls = {};

  constructor(name: string) {
    super(name);
  }

  static from(object: Model<V1IngressClass>): IngressClass<never> {
    return new IngressClassBuilder<never>('').withModel(object);
  }

  /** Name of the controller, such as `k8s.io/ingress-nginx`. Immutable. */
  controller(controller: string): IngressClass<never> {
    return this.withSpec({ controller }) as never;
  }

  /** Refers to an object with further settings for the controller. Replaces the earlier value, also an edit's. */
  parameters(parameters: V1IngressClassParametersReference | undefined): this {
    if (parameters === undefined) return this;
    return this.withSpec({ parameters: { ...optionsOf(parameters) } });
  }

  /** Makes this the class of Ingresses that name none. */
  default(on = true): this {
    return this.annotation('ingressclass.kubernetes.io/is-default-class', String(on));
  }

  protected override check(object: V1IngressClass, report: Report): void {
    super.check(object, report);
    const controller = object.spec?.controller;
    if (controller === undefined) return report('MISSING_CALL', 'spec.controller', 'call .controller()');
    checkName(controller, domainPath, 'spec.controller', report);
    const { scope = 'Cluster', namespace } = object.spec?.parameters ?? {};
    const path = 'spec.parameters.namespace';
    if (scope === 'Cluster' && namespace) report('CONFLICT', path, "a namespace needs scope: 'Namespace'");
    if (scope === 'Namespace' && !namespace) report('REQUIRED', path, 'the scope Namespace needs a namespace');
  }
}

/**
 * An IngressClass. `.controller()` is required.
 *
 *     new IngressClass('nginx').controller('k8s.io/ingress-nginx')
 *
 * @see https://kubernetes.io/docs/concepts/services-networking/ingress/#ingress-class
 */
export type IngressClass<M extends IngressClassCalls = IngressClassCalls> = IngressClassBuilder<M>;
export const IngressClass: KindToken<V1IngressClass> & {
  new (name: string): IngressClass;
  /** Wraps a manifest or a client-node model. Adds no defaults and keeps unknown fields. */
  from(object: Model<V1IngressClass>): IngressClass<never>;
} = IngressClassBuilder as never;
