/**
 * Authorization checks in expressions that have an `authorizer`.
 *
 * @see https://kubernetes.io/docs/reference/using-api/cel/#kubernetes-authorizer-library
 */
import { dns1123Label, dns1123Subdomain } from '../schema/name-rules.ts';
import { CelError } from './cel-error.ts';
import type { CelType } from './cel-type.ts';
import { CelOpaque } from './cel-value.ts';
import { LibraryBuilder } from './overload.ts';

/** The attributes of a resource check; empty strings are unset. */
export interface ResourceAttributes {
  readonly group: string;
  readonly resource: string;
  readonly subresource: string;
  readonly namespace: string;
  readonly name: string;
}

export interface CelDecision {
  readonly allowed: boolean;
  readonly reason: string;
}

/** Authorizes one user. */
export interface CelAuthorizer {
  checkResource(verb: string, attributes: ResourceAttributes): CelDecision;
  checkPath(verb: string, path: string): CelDecision;
  /** The same for a ServiceAccount. */
  ofAccount(namespace: string, name: string): CelAuthorizer;
}

const authorizer = 'kubernetes.authorization.Authorizer';
const pathCheck = 'kubernetes.authorization.PathCheck';
const groupCheck = 'kubernetes.authorization.GroupCheck';
const resourceCheck = 'kubernetes.authorization.ResourceCheck';
const decision = 'kubernetes.authorization.Decision';

export const authorizerType: CelType = { kind: 'opaque', name: authorizer };
export const resourceCheckType: CelType = { kind: 'opaque', name: resourceCheck };

export function authorizerValue(userAuthorizer: CelAuthorizer): CelOpaque {
  return new CelOpaque(authorizer, 'authorizer', userAuthorizer);
}

interface ResourceCheck {
  readonly userAuthorizer: CelAuthorizer;
  readonly attributes: ResourceAttributes;
}

export function resourceCheckValue(userAuthorizer: CelAuthorizer, attributes: ResourceAttributes): CelOpaque {
  return new CelOpaque(resourceCheck, JSON.stringify(attributes), {
    userAuthorizer,
    attributes,
  } satisfies ResourceCheck);
}

/** High enough to limit an expression to two checks. */
const checkCost = { cost: (): number => 350_000 };

const authorizerOf = ({ content }: CelOpaque): CelAuthorizer => content as CelAuthorizer;
const decisionOf = ({ content }: CelOpaque): CelDecision => content as CelDecision;

function decisionValue(result: CelDecision): CelOpaque {
  return new CelOpaque(decision, JSON.stringify(result), result);
}

function filled(name: string, text: string): string {
  if (text.trim() === '') throw new CelError(`${name} must not be empty`);
  return text;
}

function narrowed(part: keyof ResourceAttributes): (check: CelOpaque, text: string) => CelOpaque {
  return ({ content }, text) => {
    const { userAuthorizer, attributes } = content as ResourceCheck;
    return resourceCheckValue(userAuthorizer, { ...attributes, [part]: text });
  };
}

function accountOf(value: CelOpaque, namespace: string, name: string): CelOpaque {
  if (dns1123Subdomain(name).length > 0) throw new CelError('Invalid service account name');
  if (dns1123Label(namespace).length > 0) throw new CelError('Invalid service account namespace');
  return authorizerValue(authorizerOf(value).ofAccount(namespace, name));
}

export const authorizerLibrary: LibraryBuilder = new LibraryBuilder();

authorizerLibrary
  .define(`[${authorizer}].path(string): ${pathCheck}`, ({ content }: CelOpaque, path: string) => {
    return new CelOpaque(pathCheck, filled('path', path), content);
  })
  .define(`[${authorizer}].group(string): ${groupCheck}`, ({ content }: CelOpaque, group: string) => {
    return new CelOpaque(groupCheck, group, content);
  })
  .define(`[${authorizer}].serviceAccount(string, string): ${authorizer}`, accountOf)
  .define(`[${groupCheck}].resource(string): ${resourceCheck}`, (check: CelOpaque, resource: string) => {
    const attributes = { group: check.key, resource: filled('resource', resource), subresource: '' };
    return resourceCheckValue(authorizerOf(check), { ...attributes, namespace: '', name: '' });
  })
  .define(`[${resourceCheck}].subresource(string): ${resourceCheck}`, narrowed('subresource'))
  .define(`[${resourceCheck}].namespace(string): ${resourceCheck}`, narrowed('namespace'))
  .define(`[${resourceCheck}].name(string): ${resourceCheck}`, narrowed('name'))
  // RBAC ignores selectors
  .define(`[${resourceCheck}].fieldSelector(string): ${resourceCheck}`, (check: CelOpaque, _selector: string) => check)
  .define(`[${resourceCheck}].labelSelector(string): ${resourceCheck}`, (check: CelOpaque, _selector: string) => check)
  .define(
    `[${pathCheck}].check(string): ${decision}`,
    (check: CelOpaque, verb: string) => decisionValue(authorizerOf(check).checkPath(verb, check.key)),
    checkCost,
  )
  .define(
    `[${resourceCheck}].check(string): ${decision}`,
    ({ content }: CelOpaque, verb: string) => {
      const { userAuthorizer, attributes } = content as ResourceCheck;
      return decisionValue(userAuthorizer.checkResource(verb, attributes));
    },
    checkCost,
  )
  .define(`[${decision}].allowed(): bool`, (value: CelOpaque) => decisionOf(value).allowed)
  .define(`[${decision}].reason(): string`, (value: CelOpaque) => decisionOf(value).reason)
  // an authorizer in this process never fails
  .define(`[${decision}].errored(): bool`, (_value: CelOpaque) => false)
  .define(`[${decision}].error(): string`, (_value: CelOpaque) => '');
