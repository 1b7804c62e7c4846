/**
 * Under a wildcard in its RBAC rules, an operator can reach objects that the plan has not copied. They would seem to be absent, so each
 * reconcile that touches one is unknown.
 */
import { groupOf } from '@k8sop/builders/internal';
import type { DeployedSpec } from '@k8sop/operator-core';
import { permissionsOf } from '@k8sop/operator-core/manifests';
import {
  type AnyKind,
  type Handler,
  type HttpKubeClient,
  isRuntimeError,
  type KubeObject,
  type ObjectKey,
  type ResourceKind,
} from '@k8sop/runtime';
import { currentReconcile, failuresIn, includesGroup } from '@k8sop/runtime/internal';
import { groupKind } from '../identity.ts';
import { isNeverCopied, type NeededKind } from '../input/operator-needs.ts';
import { writeVerbs } from '../input/server-dry-run.ts';
import { pluralOf } from '../plan.ts';
import type { Unknowns } from '../observation/unknowns.ts';

type KindName = Pick<ResourceKind, 'apiVersion' | 'kind'>;

export class UncopiedKinds {
  /** The API groups of the rules that have a wildcard. */
  readonly #groups: readonly string[];
  readonly #copied: readonly NeededKind[];
  readonly #unknowns: Unknowns;

  constructor(specs: readonly DeployedSpec[], copied: readonly NeededKind[], unknowns: Unknowns) {
    const wildcards = specs
      .flatMap(permissionsOf)
      .filter(({ group, resource }) => group === '*' || resource.startsWith('*'));
    this.#groups = wildcards.map(({ group }) => group);
    this.#copied = copied;
    this.#unknowns = unknowns;
  }

  /** A client class that reports the requests of reconciles. */
  observeClient(Client: typeof HttpKubeClient): typeof HttpKubeClient {
    if (this.#groups.length === 0) return Client;
    const note = this.#noteRequest.bind(this);
    class ObservedClient extends Client {}
    for (const method of ['get', 'listPage', ...writeVerbs] as const) {
      function value(this: HttpKubeClient, ...args: [ResourceKind, KubeObject | Partial<ObjectKey>]): unknown {
        const [kind, target] = args;
        note(kind, 'metadata' in target ? target.metadata : target);
        return Reflect.apply(Client.prototype[method], this, args);
      }
      Object.defineProperty(ObservedClient.prototype, method, { value });
    }
    return ObservedClient;
  }

  /** The copy lacks the CRDs of uncopied kinds, so their discovery misses before any request names them. */
  observeHandler(handler: Handler<AnyKind>): Handler<AnyKind> {
    if (this.#groups.length === 0) return handler;
    const get = (ctx: object, name: string | symbol): unknown => {
      const member: unknown = Reflect.get(ctx, name);
      if (typeof member !== 'function') return member;
      if (name !== 'apply' && name !== 'applyAll' && name !== 'kindOf') return member.bind(ctx);
      return (...args: unknown[]) =>
        (member.apply(ctx, args) as Promise<unknown>).catch((error: unknown) => {
          for (const failure of failuresIn(error)) this.#noteMiss(failure);
          throw error;
        });
    };
    return (ctx) => handler(new Proxy<typeof ctx>(ctx, { get }));
  }

  #noteMiss(error: unknown): void {
    if (!isRuntimeError(error, 'KIND_UNKNOWN') || error.details === undefined) return;
    const kind = error.details as KindName;
    if (this.#copiesOf(kind).length === 0) this.#report(kind);
  }

  #noteRequest(kind: ResourceKind, { namespace = '', name = '' }: Partial<ObjectKey>): void {
    if (currentReconcile() === undefined || isNeverCopied(kind)) return;
    const covers = (all: readonly string[], one: string): boolean => all.length === 0 || all.includes(one);
    const isCopied = this.#copiesOf(kind).some(
      (copy) => covers(copy.namespaces, namespace) && covers(copy.names, name),
    );
    if (!isCopied && includesGroup([{ groups: this.#groups }], groupOf(kind.apiVersion))) this.#report(kind);
  }

  #copiesOf(kind: KindName): readonly NeededKind[] {
    return this.#copied.filter((copy) => groupKind(copy) === groupKind(kind));
  }

  #report({ kind }: KindName): void {
    this.#unknowns.add(`uses ${pluralOf(kind)}, which were not copied; declare .uses(${kind}, ['get']) to copy them`);
  }
}
