/**
 * Fills ClusterRoles that have an `aggregationRule` with the rules of those that it selects.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/rbac/#aggregated-clusterroles
 */
import { sameJson } from '@k8sop/builders/syntax';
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
  /** Names of the roles that are sums of others. */
  readonly #sums = new Set<string>();

  constructor(core: ApiCore, worker: KeyedWorker) {
    this.#core = core;
    this.#worker = worker;
    this.#roles = core.registry.builtin('clusterroles.rbac.authorization.k8s.io');
  }

  start(): void {
    this.#roles.collection.subscribe(({ type, entry, previous }) => {
      if (type !== 'DELETED' && isSum(entry.object)) {
        this.#sums.add(entry.key);
        this.#enqueue(entry.key);
      } else this.#sums.delete(entry.key);
      for (const name of this.#sums) {
        const sum = this.#roles.collection.get(name)?.object;
        const selects = (part: KubeObject | undefined): boolean =>
          sum !== undefined && part !== undefined && isSelected(sum, part);
        if (name !== entry.key && (selects(entry.object) || selects(previous?.object))) this.#enqueue(name);
      }
    });
    this.resync();
  }

  /** Looks at all roles, after the store has taken another state. */
  resync(): void {
    this.#sums.clear();
    this.#roles.collection.forEach(undefined, ({ key, object }) => {
      if (!isSum(object)) return;
      this.#sums.add(key);
      this.#enqueue(key);
    });
  }

  #enqueue(name: string): void {
    this.#worker.add(`cluster-role/${name}`, () => this.#sumUp(name));
  }

  #sumUp(name: string): void {
    const entry = this.#roles.collection.get(name);
    if (entry === undefined || !isSum(entry.object)) return;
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

function isSum(role: KubeObject): boolean {
  return isJsonObject(role['aggregationRule']);
}

function isSelected(sum: KubeObject, part: KubeObject): boolean {
  const selectors = objectsAt(objectAt(sum, 'aggregationRule'), 'clusterRoleSelectors');
  return selectors.some((selector) => selectorMatches(selector, part.metadata.labels ?? {}));
}
