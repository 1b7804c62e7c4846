/**
 * Requests on behalf of another user (`kubectl --as`): the headers `Impersonate-User`, `-Group`, `-Uid` and
 * `-Extra-KEY`.
 *
 * The verb `impersonate` allows it for all requests. With RBAC, `impersonate:KIND` does, too, for requests whose own
 * verb is allowed as `impersonate-on:KIND:VERB`.
 *
 * The header `K8sop-Admission-Only` is not part of Kubernetes. With it, only admission sees the other user, as `t.apply` needs for `as`.
 * @see https://kubernetes.io/docs/reference/access-authn-authz/user-impersonation/
 */
import type { IncomingHttpHeaders } from 'node:http';
import { type AccessRequest, resourceAccess } from '../../authorization/policy-rule.ts';
import { accountGroups, accountOf } from '../../authorization/service-account-user.ts';
import { badRequest } from '../reply/status-error.ts';
import { type Authorizer, forbiddenError } from './authorizer.ts';
import { anonymous, type UserInfo } from './user-info.ts';

const extraPrefix = 'impersonate-extra-';
const authentication = 'authentication.k8s.io';
const nodePrefix = 'system:node:';

/**
 * Returns the effective user of a request.
 * @throws StatusError 403 when the authenticated user may not impersonate, 400 for groups or a uid without a user.
 */
export function requester(
  authenticated: UserInfo,
  headers: IncomingHttpHeaders,
  authorizer: Authorizer,
  request: AccessRequest,
): UserInfo {
  const { 'impersonate-user': user, 'impersonate-group': group, 'impersonate-uid': uid } = headers;
  if (user === undefined && group === undefined && uid === undefined) return authenticated; // nearly every request
  const [name] = valuesOf(user);
  const groups = valuesOf(group);
  if (name === undefined) {
    throw badRequest(`requested ${groups.length > 0 ? 'groups' : 'a uid'} without impersonating a user`);
  }
  const target = { name, groups, uid: valuesOf(uid)[0], extra: extraOf(headers) };
  const legacy = firstDenied(authenticated, legacyChecks(target), authorizer);
  if (legacy !== undefined) {
    const constrained = authorizer.roles !== undefined && authorizer.decide(authenticated, legacy).denied !== true;
    const deniedCheck = constrained
      ? firstDenied(authenticated, constrainedChecks(target, request), authorizer)
      : legacy;
    if (deniedCheck !== undefined)
      throw forbiddenError(authenticated, deniedCheck, authorizer.decide(authenticated, deniedCheck).reason?.());
  }
  const other = complete(target);
  return headers['k8sop-admission-only'] === undefined ? other : { ...authenticated, admittedAs: other };
}

interface TargetUser {
  readonly name: string;
  readonly groups: readonly string[];
  readonly uid: string | undefined;
  readonly extra: Readonly<Record<string, readonly string[]>>;
}

/** Node joins repeated headers by a comma and a space, and decodes header bytes as Latin-1. */
function valuesOf(header: string | readonly string[] | undefined): readonly string[] {
  return [header ?? []].flat().flatMap((value) => Buffer.from(value, 'latin1').toString('utf8').split(', '));
}

function extraOf(headers: IncomingHttpHeaders): Record<string, readonly string[]> {
  const extra: Record<string, readonly string[]> = {};
  for (const [header, value] of Object.entries(headers)) {
    if (header.startsWith(extraPrefix)) extra[unescaped(header.slice(extraPrefix.length))] = valuesOf(value);
  }
  return extra;
}

function unescaped(key: string): string {
  try {
    return decodeURIComponent(key);
  } catch {
    return key;
  }
}

function firstDenied(
  authenticated: UserInfo,
  checks: readonly AccessRequest[],
  authorizer: Authorizer,
): AccessRequest | undefined {
  return checks.find((check) => !authorizer.allows(authenticated, check));
}

function legacyChecks(target: TargetUser): AccessRequest[] {
  return [userCheck('impersonate', '', target.name), ...partChecks('impersonate', '', target)];
}

/** Nodes and service accounts have verbs of their own, as long as only their name is impersonated. */
function constrainedChecks(target: TargetUser, request: AccessRequest): AccessRequest[] {
  const isPlain = target.groups.length === 0 && target.uid === undefined && Object.keys(target.extra).length === 0;
  const kind = !isPlain
    ? 'user-info'
    : accountOf(target.name) !== undefined
      ? 'serviceaccount'
      : target.name.startsWith(nodePrefix)
        ? 'arbitrary-node'
        : 'user-info';
  const verb = `impersonate:${kind}`;
  return [
    { ...request, verb: `impersonate-on:${kind}:${request.verb}` },
    kind === 'arbitrary-node'
      ? resourceAccess(verb, authentication, 'nodes', { name: target.name.slice(nodePrefix.length) })
      : userCheck(verb, authentication, target.name),
    ...partChecks(verb, authentication, target),
  ];
}

function userCheck(verb: string, group: string, name: string): AccessRequest {
  const account = accountOf(name);
  return account === undefined
    ? resourceAccess(verb, group, 'users', { name })
    : resourceAccess(verb, group, 'serviceaccounts', account);
}

function partChecks(verb: string, group: string, { groups, uid, extra }: TargetUser): AccessRequest[] {
  return [
    ...(uid === undefined ? [] : [resourceAccess(verb, authentication, 'uids', { name: uid })]),
    ...groups.map((name) => resourceAccess(verb, group, 'groups', { name })),
    ...Object.entries(extra).flatMap(([subresource, values]) =>
      values.map((name) => resourceAccess(verb, authentication, 'userextras', { name, subresource })),
    ),
  ];
}

function complete({ name, groups: requestedGroups, uid, extra }: TargetUser): UserInfo {
  const account = accountOf(name);
  const given =
    requestedGroups.length === 0 && account !== undefined ? accountGroups(account.namespace) : requestedGroups;
  const [everyone = ''] = name === anonymous.name ? anonymous.groups : ['system:authenticated'];
  const groups = given.includes(everyone) || given.includes('system:unauthenticated') ? given : [...given, everyone];
  const hasExtra = Object.keys(extra).length > 0;
  return { name, groups, ...(uid === undefined ? {} : { uid }), ...(hasExtra ? { extra } : {}) };
}
