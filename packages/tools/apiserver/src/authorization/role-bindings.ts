/**
 * An index of all bindings by namespace and subject, updated on every change, so that a request looks only at the
 * bindings of its user.
 */
import type { Collection } from '../store/collection.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';
import type { ObjectStore } from '../store/object-store.ts';
import type { StoreEntry } from '../store/store-entry.ts';
import type { UserInfo } from '../rest/auth/user-info.ts';
import { type PolicyRule, rulesOf } from './policy-rule.ts';
import { accountUserName } from './service-account-user.ts';

/** A binding, seen from one of its subjects. */
export interface BoundSubject {
  readonly binding: KubeObject;
  readonly subject: JsonObject;
}

/** By the key of the binding. */
type BoundSubjects = Map<string, BoundSubject>;

interface Scope {
  readonly users: Map<string, BoundSubjects>;
  readonly groups: Map<string, BoundSubjects>;
}

const group = 'rbac.authorization.k8s.io';

export class RoleBindings {
  readonly #roles: Collection;
  readonly #clusterRoles: Collection;
  readonly #bindings: readonly Collection[];
  /** By namespace; `''` holds the ClusterRoleBindings. */
  readonly #scopes = new Map<string, Scope>();

  constructor(store: ObjectStore) {
    this.#roles = store.collection(`roles.${group}`);
    this.#clusterRoles = store.collection(`clusterroles.${group}`);
    this.#bindings = [store.collection(`clusterrolebindings.${group}`), store.collection(`rolebindings.${group}`)];
    for (const bindings of this.#bindings) {
      bindings.subscribe(({ type, entry, previous }) => {
        if (previous !== undefined) this.#remove(previous);
        if (type !== 'DELETED') this.#add(entry);
      });
    }
    this.resync();
  }

  /** Rebuilds the index after the store was restored. */
  resync(): void {
    this.#scopes.clear();
    for (const bindings of this.#bindings) bindings.forEach(undefined, (entry) => this.#add(entry));
  }

  /**
   * Visits the user's ClusterRoleBindings, then the RoleBindings in the namespace, until `visit` returns true.
   * @returns whether it did.
   */
  some(user: UserInfo, namespace: string | undefined, visit: (bound: BoundSubject) => boolean): boolean {
    if (this.#someIn('', user, visit)) return true;
    return namespace !== undefined && namespace !== '' && this.#someIn(namespace, user, visit);
  }

  /** `undefined` when the role doesn't exist. */
  rules(role: JsonObject, namespace: string | undefined): readonly PolicyRule[] | undefined {
    const name = textAt(role, 'name');
    const entry =
      textAt(role, 'kind') === 'ClusterRole'
        ? this.#clusterRoles.get(name)
        : this.#roles.get(`${namespace ?? ''}/${name}`);
    return entry === undefined ? undefined : rulesOf(entry.object);
  }

  #someIn(namespace: string, user: UserInfo, visit: (bound: BoundSubject) => boolean): boolean {
    const scope = this.#scopes.get(namespace);
    if (scope === undefined) return false;
    if (someOf(scope.users.get(user.name), visit)) return true;
    return user.groups.some((name) => someOf(scope.groups.get(name), visit));
  }

  #add({ key, object }: StoreEntry): void {
    const namespace = object.metadata.namespace ?? '';
    let scope = this.#scopes.get(namespace);
    if (scope === undefined) this.#scopes.set(namespace, (scope = { users: new Map(), groups: new Map() }));
    for (const subject of objectsAt(object, 'subjects')) {
      const { among, name } = placeOf(subject, scope, namespace);
      let bound = among.get(name);
      if (bound === undefined) among.set(name, (bound = new Map()));
      bound.set(key, { binding: object, subject });
    }
  }

  #remove({ key, object }: StoreEntry): void {
    const namespace = object.metadata.namespace ?? '';
    const scope = this.#scopes.get(namespace);
    if (scope === undefined) return;
    for (const subject of objectsAt(object, 'subjects')) {
      const { among, name } = placeOf(subject, scope, namespace);
      const bound = among.get(name);
      bound?.delete(key);
      if (bound?.size === 0) among.delete(name);
    }
    if (scope.users.size + scope.groups.size === 0) this.#scopes.delete(namespace);
  }
}

/** An account without a namespace is in the binding's namespace. */
function placeOf(
  subject: JsonObject,
  { users, groups }: Scope,
  namespace: string,
): { readonly among: Map<string, BoundSubjects>; readonly name: string } {
  const name = textAt(subject, 'name');
  if (textAt(subject, 'kind') === 'Group') return { among: groups, name };
  if (textAt(subject, 'kind') === 'User') return { among: users, name };
  return { among: users, name: accountUserName(textAt(subject, 'namespace') || namespace, name) };
}

function someOf(bound: BoundSubjects | undefined, visit: (bound: BoundSubject) => boolean): boolean {
  if (bound !== undefined) for (const one of bound.values()) if (visit(one)) return true;
  return false;
}

/** The binding's `roleRef`. */
export function roleOf(binding: KubeObject): JsonObject {
  return objectAt(binding, 'roleRef');
}
