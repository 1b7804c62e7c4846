/**
 * The review APIs (`kubectl auth whoami` and `can-i`, the checks of authorizing proxies). They use this server's
 * authenticator and authorizer, and are never stored.
 */
import type { AccessDecision } from '../../authorization/access-decision.ts';
import type { AccessRequest, PolicyRule } from '../../authorization/policy-rule.ts';
import { joined } from '../../authorization/role-authorizer.ts';
import type { FieldError } from '../../schema/field-error.ts';
import { invalidValue } from '../../schema/field-errors.ts';
import { timestamp } from '../../store/clock.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import { objectAt, textAt, textsAt } from '../../store/read-member.ts';
import type { ApiCore } from '../api-core.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { type ReplyFormat, valueReply } from '../reply/encode-reply.ts';
import { badRequest, invalid, StatusError } from '../reply/status-error.ts';
import type { RequestInfo } from '../request-info.ts';
import type { ServedResource } from '../resource/served-resource.ts';
import { decodeObject } from '../write/decode-object.ts';
import { trackFields } from '../write/track-fields.ts';
import { readWriteOptions } from '../write/write-options.ts';
import { issuer } from './account-tokens.ts';
import type { Authenticator } from './authenticator.ts';
import type { Authorizer } from './authorizer.ts';
import type { UserInfo } from './user-info.ts';

/** Reviews whose response has no managedFields. */
const untracked = new Set(['SelfSubjectReview', 'SelfSubjectRulesReview']);

const groups = new Set(['authentication.k8s.io', 'authorization.k8s.io']);

export class ReviewHandler {
  readonly #core: ApiCore;
  readonly #authorizer: Authorizer;
  readonly #authenticator: Authenticator;

  constructor(core: ApiCore, authenticator: Authenticator) {
    this.#core = core;
    this.#authorizer = core.authorizer;
    this.#authenticator = authenticator;
  }

  handles({ group, verb, name }: RequestInfo): boolean {
    return groups.has(group) && verb === 'create' && name === undefined;
  }

  /** @throws StatusError 400 or 422 when the review is incomplete. */
  handle(served: ServedResource, request: ApiRequest, format: ReplyFormat): BodyReply {
    const { info, headers, body, user } = request;
    const options = readWriteOptions('create', info.query, headers['user-agent']);
    const object = decodeObject(served, body, headers['content-type'], options, request.warnings);
    const spec = objectAt(object, 'spec');
    const requested = textAt(objectAt(spec, 'resourceAttributes'), 'namespace');
    if (served.info.namespaced && requested !== info.namespace)
      throw badRequest(`spec.resourceAttributes.namespace must match namespace: ${info.namespace}`);
    const { manager, dryRun } = options;
    const { status: _, ...review } = object;
    const tracked = untracked.has(served.info.kind)
      ? review
      : trackFields(this.#core, served, undefined, review as KubeObject, { manager, dryRun, subresource: undefined });
    return valueReply(201, { ...tracked, ...this.#evaluate(served, spec, user) }, format);
  }

  /** The fields that the response adds to the review. */
  #evaluate(served: ServedResource, spec: JsonObject, user: UserInfo): JsonObject {
    switch (served.info.kind) {
      case 'SelfSubjectReview': {
        const metadata = { creationTimestamp: timestamp(this.#core.clock.nowMs()) };
        return { metadata, status: { userInfo: shown(user) } };
      }
      case 'TokenReview': {
        const token = textAt(spec, 'token');
        if (token === '') throw badRequest('token is required for TokenReview in authentication');
        return { status: this.#reviewToken(token, textsAt(spec, 'audiences')) };
      }
      case 'SelfSubjectAccessReview':
        validateAttributes(served, spec, []);
        return { status: statusOf(this.#authorizer.decide(user, attributesOf(spec))) };
      case 'SubjectAccessReview':
      case 'LocalSubjectAccessReview': {
        const subject = { name: textAt(spec, 'user'), groups: textsAt(spec, 'groups') };
        const unnamed = subject.name === '' && subject.groups.length === 0;
        const detail = 'at least one of user or group must be specified';
        validateAttributes(served, spec, unnamed ? [invalidValue('spec.user', '', detail)] : []);
        return { status: statusOf(this.#authorizer.decide(subject, attributesOf(spec))) };
      }
      case 'SelfSubjectRulesReview': {
        const namespace = textAt(spec, 'namespace');
        if (namespace === '') throw badRequest('no namespace on request');
        return { spec: {}, status: this.#rules(user, namespace) };
      }
      default:
        throw new StatusError(501, 'NotImplemented', `${served.info.plural} are not served`);
    }
  }

  /** Whether the token is valid for one of the audiences; without any, for this server. */
  #reviewToken(token: string, requested: readonly string[]): JsonObject {
    const owner = this.#authenticator.owner(token);
    if (owner === undefined) return { user: {}, error: 'invalid bearer token' };
    const targets = requested.length === 0 ? [issuer] : requested;
    const audiences = owner.audiences.filter((audience) => targets.includes(audience));
    if (audiences.length > 0) return { authenticated: true, user: shown(owner.user), audiences };
    const [has, wants] = [owner.audiences, targets].map((list) => list.map((one) => JSON.stringify(one)).join(' '));
    const detail = `token audiences [${has}] is invalid for the target audiences [${wants}]`;
    return { user: {}, error: `[invalid bearer token, ${detail}]` };
  }

  /** The user's rules in a namespace. The list can't express deny rules, so it's marked incomplete if there are any. */
  #rules(user: UserInfo, namespace: string): JsonObject {
    const { roles } = this.#authorizer;
    const { rules, errors } = roles?.heldRules(user, namespace) ?? { rules: [everything], errors: [] };
    const resourceRules = rules.filter(({ resources }) => resources.length > 0);
    const pathRules = rules.filter(({ nonResourceURLs }) => nonResourceURLs.length > 0);
    return {
      resourceRules: resourceRules.map(({ verbs, apiGroups, resources, resourceNames }) => ({
        verbs: [...verbs],
        apiGroups: [...apiGroups],
        resources: [...resources],
        ...(resourceNames.length === 0 ? {} : { resourceNames: [...resourceNames] }),
      })),
      nonResourceRules: pathRules.map(({ verbs, nonResourceURLs }) => ({
        verbs: [...verbs],
        nonResourceURLs: [...nonResourceURLs],
      })),
      incomplete: errors.length > 0 || this.#authorizer.hasDenials(user),
      ...(errors.length === 0 ? {} : { evaluationError: joined(errors) }),
    };
  }
}

const everything: PolicyRule = {
  verbs: ['*'],
  apiGroups: ['*'],
  resources: ['*'],
  resourceNames: [],
  nonResourceURLs: ['*'],
};

function statusOf({ allowed, reason }: AccessDecision): JsonObject {
  return reason === undefined ? { allowed } : { allowed, reason: reason() };
}

function shown({ name, uid, groups, extra }: UserInfo): JsonObject {
  const more: JsonObject = {};
  for (const [key, values] of Object.entries(extra ?? {})) more[key] = [...values];
  return {
    username: name,
    ...(uid === undefined ? {} : { uid }),
    groups: [...groups],
    ...(extra === undefined ? {} : { extra: more }),
  };
}

/** @throws StatusError 422 unless exactly one of `resourceAttributes` and `nonResourceAttributes` is set. */
function validateAttributes({ info }: ServedResource, spec: JsonObject, errors: readonly FieldError[]): void {
  const [resource, path] = [spec['resourceAttributes'], spec['nonResourceAttributes']];
  const all = [...errors];
  if (isJsonObject(resource) && isJsonObject(path)) {
    const detail = 'cannot be specified in combination with resourceAttributes';
    all.unshift(invalidValue('spec.nonResourceAttributes', path, detail));
  } else if (!isJsonObject(resource) && !isJsonObject(path)) {
    const detail = 'exactly one of nonResourceAttributes or resourceAttributes must be specified';
    all.unshift(invalidValue('spec.resourceAttributes', null, detail));
  }
  if (all.length > 0) throw invalid({ group: info.group, kind: '' }, '', all); // Kubernetes reports an empty kind here
}

/** The request attributes in a review's spec. */
function attributesOf({ resourceAttributes: resource, nonResourceAttributes: path }: JsonObject): AccessRequest {
  const requested = isJsonObject(resource) ? resource : isJsonObject(path) ? path : {};
  const part = (name: string): string | undefined => textAt(requested, name) || undefined;
  return {
    verb: part('verb') ?? '',
    isResource: isJsonObject(resource),
    group: part('group') ?? '',
    resource: part('resource') ?? '',
    subresource: part('subresource'),
    name: part('name'),
    namespace: part('namespace'),
    path: part('path') ?? '',
  };
}
