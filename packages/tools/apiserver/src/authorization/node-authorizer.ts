/**
 * The Node authorizer: a kubelet has the rules of `system:node`, limited to the Secrets, ConfigMaps and PVCs that pods
 * on this node use.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/node/
 */
import type { UserInfo } from '../rest/auth/user-info.ts';
import type { Collection } from '../store/collection.ts';
import { isJsonObject, type JsonObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';
import type { ObjectStore } from '../store/object-store.ts';
import type { AccessDecision } from './access-decision.ts';
import { defaultRoles } from './default-roles.ts';
import { type AccessRequest, readRule, ruleAllows } from './policy-rule.ts';

const userPrefix = 'system:node:';
const rules = (defaultRoles['system:node']?.rules ?? []).map(readRule);

/** The fields through which a pod refers to an object of each kind, at any depth. */
const references: Readonly<Record<string, readonly (readonly [field: string, name: string])[]>> = {
  secrets: [
    ['secret', 'secretName'],
    ['secret', 'name'],
    ['secretRef', 'name'],
    ['secretKeyRef', 'name'],
    ['nodePublishSecretRef', 'name'],
    ['imagePullSecrets', 'name'],
  ],
  configmaps: [
    ['configMap', 'name'],
    ['configMapRef', 'name'],
    ['configMapKeyRef', 'name'],
  ],
  persistentvolumeclaims: [['persistentVolumeClaim', 'claimName']],
};

export class NodeAuthorizer {
  readonly #pods: Collection;

  constructor(store: ObjectStore) {
    this.#pods = store.collection('pods');
  }

  /** `undefined` for users that aren't nodes, and for requests that `system:node` doesn't cover. */
  decide(user: UserInfo, request: AccessRequest): AccessDecision | undefined {
    if (!user.name.startsWith(userPrefix) || !user.groups.includes('system:nodes')) return undefined;
    if (!rules.some((rule) => ruleAllows(rule, request))) return undefined;
    const node = user.name.slice(userPrefix.length);
    const fields = request.group === '' ? references[request.resource] : undefined;
    if (fields === undefined || this.#isUsed(node, request, fields)) return { allowed: true };
    return { allowed: false, reason: () => `no relationship found between node '${node}' and this object` };
  }

  #isUsed(node: string, { namespace, name }: AccessRequest, fields: readonly (readonly [string, string])[]): boolean {
    let isUsed = false;
    if (name === undefined || namespace === undefined) return false;
    this.#pods.forEach(namespace, ({ object }) => {
      const spec = objectAt(object, 'spec');
      isUsed ||= textAt(spec, 'nodeName') === node && refersTo(spec, fields, name);
    });
    return isUsed;
  }
}

function refersTo(value: JsonObject, fields: readonly (readonly [string, string])[], name: string): boolean {
  const isNamed = ([field, key]: readonly [string, string]): boolean =>
    objectAt(value, field)[key] === name || objectsAt(value, field).some((item) => item[key] === name);
  if (fields.some(isNamed)) return true;
  return Object.values(value)
    .flatMap((member) => (Array.isArray(member) ? member : [member]))
    .some((member) => isJsonObject(member) && refersTo(member, fields, name));
}
