/** `serviceaccounts/token`: issues a token for an account (`kubectl create token`). */
import { kindErrors } from '../../schema/builtin/kind-rules.ts';
import { timestamp } from '../../store/clock.ts';
import { isJsonObject, type JsonObject, type KubeObject } from '../../store/kube-object.ts';
import { objectAt, textAt, textsAt } from '../../store/read-member.ts';
import type { ApiCore } from '../api-core.ts';
import { issuer, type TokenRequest } from '../auth/account-tokens.ts';
import type { ApiRequest, BodyReply } from '../reply/api-reply.ts';
import { type ReplyFormat, valueReply } from '../reply/encode-reply.ts';
import { badRequest, conflict, invalid } from '../reply/status-error.ts';
import { existing, type ServedResource } from '../resource/served-resource.ts';
import { decodeValue } from '../write/decode-object.ts';
import { readWriteOptions } from '../write/write-options.ts';
import { admitSubresource } from './admit-subresource.ts';
import { readKind } from './read-kind.ts';

const kind = 'TokenRequest';
const group = 'authentication.k8s.io';

/** @throws StatusError 404, 400, 409 or 422. */
export function handleToken(
  core: ApiCore,
  served: ServedResource,
  request: ApiRequest,
  format: ReplyFormat,
): BodyReply {
  const { info, headers, body } = request;
  const account = existing(served, info.namespace, info.name ?? '').object;
  const given = readKind(decodeValue(body, headers['content-type'], kind), group, kind);
  const asked = admitSubresource(
    core,
    served,
    request,
    given,
    readWriteOptions('create', info.query, headers['user-agent']),
  );
  checkName(objectAt(asked, 'metadata'), account);
  const errors = kindErrors(asked, group, kind);
  if (errors.length > 0) throw invalid({ group, kind }, '', errors);
  const spec = objectAt(asked, 'spec');
  const expirationSeconds = Number(spec['expirationSeconds']);
  const audiences = textsAt(spec, 'audiences');
  if (audiences.length === 0) audiences.push(issuer);
  const bound = spec['boundObjectRef'];
  const boundTo = isJsonObject(bound) ? findBound(core, bound, account) : undefined;
  const token = core.tokens.issue({ account, audiences, expirationSeconds, boundTo });
  const nowMs = core.clock.nowMs();
  const { name = '', namespace = '' } = account.metadata;
  const reply = {
    kind,
    apiVersion: `${group}/v1`,
    metadata: { name, namespace, uid: core.random.uuid(), creationTimestamp: timestamp(nowMs) },
    spec: { audiences, expirationSeconds, boundObjectRef: bound ?? null },
    status: { token, expirationTimestamp: timestamp(nowMs + expirationSeconds * 1000) },
  };
  return valueReply(201, reply, format);
}

function checkName(metadata: JsonObject, { metadata: account }: KubeObject): void {
  for (const field of ['name', 'namespace'] as const) {
    const given = textAt(metadata, field);
    if (given !== '' && given !== account[field]) {
      throw badRequest(`the ${field} of the TokenRequest (${given}) is not that of the account (${account[field]})`);
    }
  }
}

/** The Pod, Node or Secret that the token is bound to. */
function findBound(core: ApiCore, reference: JsonObject, account: KubeObject): TokenRequest['boundTo'] {
  const [boundKind, name, uid] = [textAt(reference, 'kind'), textAt(reference, 'name'), textAt(reference, 'uid')];
  const resource = { Pod: 'pods', Node: 'nodes', Secret: 'secrets' }[boundKind];
  if (resource === undefined) {
    throw badRequest(`cannot bind token to object of type ${textAt(reference, 'apiVersion')}, Kind=${boundKind}`);
  }
  const served = core.registry.builtin(resource);
  const { namespace, name: accountName } = account.metadata;
  const { object } = existing(served, served.info.namespaced ? namespace : undefined, name);
  if (boundKind === 'Pod' && textAt(objectAt(object, 'spec'), 'serviceAccountName') !== accountName) {
    const detail = 'to pod running with different serviceaccount name.';
    throw badRequest(`cannot bind token for serviceaccount "${accountName}" ${detail}`);
  }
  if (uid !== '' && uid !== object.metadata.uid) {
    const detail = `the UID in the bound object reference (${uid}) does not match the UID in record. The object might have been deleted and then recreated`;
    throw conflict(served.info, name, detail);
  }
  return { claim: boundKind.toLowerCase(), object };
}
