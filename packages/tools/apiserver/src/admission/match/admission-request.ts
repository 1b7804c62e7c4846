/** The input of admission: one write request, as policies and webhooks see it. */
import type { ApiCore } from '../../rest/api-core.ts';
import type { UserInfo } from '../../rest/auth/user-info.ts';
import type { ServedResource } from '../../rest/resource/served-resource.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';

/** The parts of the server that admission reads. */
export type Cluster = Pick<ApiCore, 'store' | 'registry' | 'authorizer'>;

export type Operation = 'CREATE' | 'UPDATE' | 'DELETE' | 'CONNECT';

export interface AdmissionRequest {
  readonly operation: Operation;
  /** The resource in the version that the client used. */
  readonly served: ServedResource;
  readonly subresource: string | undefined;
  /** '' while the name is yet to be generated. */
  readonly name: string;
  /** '' for cluster-scoped objects; for a Namespace, its name. */
  readonly namespace: string;
  /** In the served version; absent in a DELETE. */
  readonly object: KubeObject | undefined;
  /** The stored object, in an UPDATE or DELETE. */
  readonly old: KubeObject | undefined;
  readonly user: UserInfo;
  readonly dryRun: boolean;
  /** CreateOptions, UpdateOptions, PatchOptions or DeleteOptions. */
  readonly options: JsonObject;
}

const configurations = new Set([
  'mutatingwebhookconfigurations',
  'validatingwebhookconfigurations',
  'mutatingadmissionpolicies',
  'mutatingadmissionpolicybindings',
  'validatingadmissionpolicies',
  'validatingadmissionpolicybindings',
]);

/**
 * Requests for policies and bindings skip policies and webhooks, so that a broken policy can be removed. Requests for
 * webhook configurations skip webhooks only.
 */
export function isExempt({ served: { info } }: AdmissionRequest, from: 'policies' | 'webhooks'): boolean {
  if (from === 'policies' && info.plural.endsWith('webhookconfigurations')) return false;
  return info.group === 'admissionregistration.k8s.io' && configurations.has(info.plural);
}

/**
 * The request as an admission/v1 AdmissionRequest, without uid and objects.
 * @param matched The version in which it's sent, as `matchRequest` found it.
 */
export function describeRequest(request: AdmissionRequest, matched: ServedResource): JsonObject {
  const { served, subresource, name, namespace, operation, user, dryRun, options } = request;
  const part = subresource === undefined ? {} : { subResource: subresource };
  const requestPart = subresource === undefined ? {} : { requestSubResource: subresource };
  return {
    kind: kindOf(matched, subresource),
    resource: resourceOf(matched),
    ...part,
    requestKind: kindOf(served, subresource),
    requestResource: resourceOf(served),
    ...requestPart,
    ...(name === '' ? {} : { name }),
    ...(namespace === '' ? {} : { namespace }),
    operation,
    userInfo: describeUser(user),
    dryRun,
    options,
  };
}

/** Subresources such as `scale` have a kind of their own. */
function kindOf({ info }: ServedResource, subresource: string | undefined): JsonObject {
  const part = info.subresources.find(({ name }) => name === subresource);
  return {
    group: part?.group ?? info.group,
    version: part?.version ?? info.version,
    kind: part?.kind ?? info.kind,
  };
}

function resourceOf({ info: { group, version, plural } }: ServedResource): JsonObject {
  return { group, version, resource: plural };
}

function describeUser({ name, uid, groups, extra }: UserInfo): JsonObject {
  const more = Object.entries(extra ?? {}).map(([key, values]): [string, string[]] => [key, [...values]]);
  return {
    username: name,
    ...(uid === undefined || uid === '' ? {} : { uid }),
    ...(groups.length === 0 ? {} : { groups: [...groups] }),
    ...(more.length === 0 ? {} : { extra: Object.fromEntries(more) }),
  };
}
