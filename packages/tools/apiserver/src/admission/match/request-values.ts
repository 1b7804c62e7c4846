/** The values of the CEL variables for a request. */
import {
  type CelAuthorizer,
  authorizerValue,
  type ResourceAttributes,
  resourceCheckValue,
  type CelDecision,
} from '../../cel/authorizer-library.ts';
import type { CelValue } from '../../cel/cel-value.ts';
import { SchemaValues } from '../../cel/schema-value.ts';
import type { AccessDecision } from '../../authorization/access-decision.ts';
import { resourceAccess } from '../../authorization/policy-rule.ts';
import { accountGroups, accountUserName } from '../../authorization/service-account-user.ts';
import type { Authorizer } from '../../rest/auth/authorizer.ts';
import type { UserInfo } from '../../rest/auth/user-info.ts';
import { inServedVersion, inStorageVersion, type ServedResource } from '../../rest/resource/served-resource.ts';
import type { JsonValue } from '../../schema/schema-node.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import { type AdmissionRequest, type Cluster, describeRequest } from './admission-request.ts';

/** `matched` is the version in which the request matched. Conditions see no namespace. */
export function requestValues(
  core: Cluster,
  request: AdmissionRequest,
  matched: ServedResource,
  namespace?: JsonObject,
): Map<string, CelValue> {
  const userAuthorizer = new UserAuthorizer(core.authorizer, request.user);
  return new Map<string, CelValue>([
    ['object', celValue(inVersion(request, request.object, matched))],
    ['oldObject', celValue(inVersion(request, request.old, matched))],
    ['request', celValue(describeRequest(request, matched))],
    ['namespaceObject', celValue(namespace)],
    ['authorizer', authorizerValue(userAuthorizer)],
    ['authorizer.requestResource', resourceCheckValue(userAuthorizer, attributesOf(request))],
  ]);
}

/** JSON without a schema. */
export function celValue(value: JsonValue | undefined): CelValue {
  return value === undefined ? null : new SchemaValues().convert(value, {}, false);
}

/** An object of the request in the version that a webhook or policy matched. */
export function inVersion(
  { served }: AdmissionRequest,
  object: KubeObject | undefined,
  matched: ServedResource,
): KubeObject | undefined {
  // subresources such as `scale` have kinds of their own, in one version
  if (object === undefined || matched === served || object.kind !== served.info.kind) return object;
  return inServedVersion(matched, inStorageVersion(served, object));
}

function attributesOf({ served: { info }, subresource = '', namespace, name }: AdmissionRequest): ResourceAttributes {
  return { group: info.group, resource: info.plural, subresource, namespace, name };
}

class UserAuthorizer implements CelAuthorizer {
  readonly #authorizer: Authorizer;
  readonly #user: UserInfo;

  constructor(authorizer: Authorizer, user: UserInfo) {
    this.#authorizer = authorizer;
    this.#user = user;
  }

  checkResource(verb: string, { group, resource, ...object }: ResourceAttributes): CelDecision {
    const set = Object.fromEntries(Object.entries(object).filter(([, text]) => text !== ''));
    return decisionOf(this.#authorizer.decide(this.#user, resourceAccess(verb, group, resource, set)));
  }

  checkPath(verb: string, path: string): CelDecision {
    const access = { ...resourceAccess(verb, '', '', {}), isResource: false, path };
    return decisionOf(this.#authorizer.decide(this.#user, access));
  }

  ofAccount(namespace: string, name: string): CelAuthorizer {
    const groups = [...accountGroups(namespace), 'system:authenticated'];
    return new UserAuthorizer(this.#authorizer, { name: accountUserName(namespace, name), groups });
  }
}

function decisionOf({ allowed, reason }: AccessDecision): CelDecision {
  return { allowed, reason: reason?.() ?? '' };
}
