/** Reports the usage of each ResourceQuota in its status. Creates are charged by the admission plugin. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { coversResource, isInScope, usageOf } from '../admission/quota-usage.ts';
import type { ApiCore } from '../rest/api-core.ts';
import { trackFields } from '../rest/write/track-fields.ts';
import { controllerWrite } from '../rest/write/write-context.ts';
import { type Amounts, sum, toJson } from '../schema/builtin/pod/pod-totals.ts';
import { quantityOf } from '../schema/rules/quantity-checks.ts';
import type { Collection } from '../store/collection.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { objectAt } from '../store/read-member.ts';
import type { KeyedWorker } from './keyed-worker.ts';

const asController = { ...controllerWrite('resourcequota-controller'), subresource: 'status' };

export class QuotaStatus {
  readonly #core: ApiCore;
  readonly #worker: KeyedWorker;
  readonly #quotas: Collection;

  constructor(core: ApiCore, worker: KeyedWorker) {
    this.#core = core;
    this.#worker = worker;
    this.#quotas = core.registry.builtin('resourcequotas').collection;
  }

  start(): void {
    this.#quotas.subscribe(({ entry, previous }) => {
      if (!sameJson(entry.object['spec'], previous?.object['spec'])) this.#enqueue(entry.key);
    });
    this.#core.store.subscribe((collection, { type, entry }) => {
      if (this.#quotas.size === 0 || type === 'ADDED' || collection === this.#quotas) return;
      const { namespace } = entry.object.metadata;
      if (namespace !== undefined) this.#quotas.forEach(namespace, ({ key }) => this.#enqueue(key));
    });
    this.resync();
  }

  resync(): void {
    this.#quotas.forEach(undefined, ({ key }) => this.#enqueue(key));
  }

  #enqueue(key: string): void {
    this.#worker.add(`quota/${key}`, () => this.#reconcile(key));
  }

  #reconcile(key: string): void {
    const entry = this.#quotas.get(key);
    if (entry === undefined) return;
    const hard = objectAt(entry.object, 'spec', 'hard');
    const used = toJson(this.#used(entry.object, Object.keys(hard)));
    const status = objectAt(entry.object, 'status');
    if (sameJson(objectAt(status, 'hard'), hard) && sameJson(objectAt(status, 'used'), used)) return;
    const next: KubeObject = { ...entry.object, status: { ...status, hard, used } };
    const served = this.#core.registry.builtin('resourcequotas');
    this.#quotas.update(entry, trackFields(this.#core, served, entry.object, next, asController));
  }

  #used(quota: KubeObject, names: readonly string[]): Amounts {
    let total: Amounts = new Map(names.map((name) => [name, quantityOf('0')]));
    const seen = new Set<Collection>();
    for (const { info, qualifiedName, collection } of this.#core.registry.all()) {
      const counted = names.filter((name) => coversResource(qualifiedName, name));
      if (!info.namespaced || seen.has(collection) || counted.length === 0) continue;
      seen.add(collection);
      collection.forEach(quota.metadata.namespace, ({ object }) => {
        if (!isInScope(qualifiedName, object, quota)) return;
        const usage = usageOf(qualifiedName, object);
        total = sum(total, new Map([...usage].filter(([name]) => counted.includes(name))));
      });
    }
    return total;
  }
}
