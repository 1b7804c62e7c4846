/**
 * Fills ClusterRoles that have an `aggregationRule` with the rules of those that it selects.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/rbac/#aggregated-clusterroles
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { ApiCore } from '../rest/api-core.ts';
import type { ServedResource } from '../rest/resource/served-resource.ts';
import { replaceObject } from '../rest/write/update-object.ts';
import { selectorMatches } from '../schema/builtin/selector-rules.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt } from '../store/read-member.ts';
import type { KeyedWorker } from './keyed-worker.ts';

const write = { manager: 'clusterrole-aggregation-controller', dryRun: false, subresource: undefined };

export class RoleAggregation {
  readonly #core: ApiCore;
  readonly #worker: KeyedWorker;
  readonly #roles: ServedResource;
  /** Names of the aggregated ClusterRoles. */
  readonly #aggregated = new Set<string>();

  constructor(core: ApiCore, worker: KeyedWorker) {
    this.#core = core;
    this.#worker = worker;
    this.#roles = core.registry.builtin('clusterroles.rbac.authorization.k8s.io');
  }

  start(): void {
    this.#roles.collection.subscribe(({ type, entry, previous }) => {
      if (type !== 'DELETED' && isAggregated(entry.object)) {
        this.#aggregated.add(entry.key);
        this.#enqueue(entry.key);
      } else this.#aggregated.delete(entry.key);
      for (const name of this.#aggregated) {
        const aggregatedRole = this.#roles.collection.get(name)?.object;
        const selects = (part: KubeObject | undefined): boolean =>
          aggregatedRole !== undefined && part !== undefined && isSelected(aggregatedRole, part);
        if (name !== entry.key && (selects(entry.object) || selects(previous?.object))) this.#enqueue(name);
      }
    });
    this.resync();
  }

  /** Requeues all aggregated roles after the store was restored. */
  resync(): void {
    this.#aggregated.clear();
    this.#roles.collection.forEach(undefined, ({ key, object }) => {
      if (!isAggregated(object)) return;
      this.#aggregated.add(key);
      this.#enqueue(key);
    });
  }

  #enqueue(name: string): void {
    this.#worker.add(`cluster-role/${name}`, () => this.#aggregate(name));
  }

  #aggregate(name: string): void {
    const entry = this.#roles.collection.get(name);
    if (entry === undefined || !isAggregated(entry.object)) return;
    const rules: JsonObject[] = [];
    for (const selector of objectsAt(objectAt(entry.object, 'aggregationRule'), 'clusterRoleSelectors')) {
      this.#roles.collection.forEach(undefined, ({ key, object }) => {
        if (key === name || !selectorMatches(selector, object.metadata.labels ?? {})) return;
        for (const rule of objectsAt(object, 'rules')) {
          if (!rules.some((known) => sameJson(known, rule))) rules.push(rule);
        }
      });
    }
    if (sameJson(rules, objectsAt(entry.object, 'rules'))) return;
    replaceObject(this.#core, this.#roles, entry, { ...entry.object, rules }, write, 'precondition');
  }
}

function isAggregated(role: KubeObject): boolean {
  return isJsonObject(role['aggregationRule']);
}

function isSelected(aggregatedRole: KubeObject, part: KubeObject): boolean {
  const selectors = objectsAt(objectAt(aggregatedRole, 'aggregationRule'), 'clusterRoleSelectors');
  return selectors.some((selector) => selectorMatches(selector, part.metadata.labels ?? {}));
}
