/**
 * Admission of CertificateSigningRequests: records the requesting user, and checks the `approve` and `sign` permissions
 * for the signer.
 *
 * @see https://kubernetes.io/docs/reference/access-authn-authz/certificate-signing-requests/#authorization
 */
import { resourceAccess } from '../authorization/policy-rule.ts';
import type { ApiCore } from '../rest/api-core.ts';
import type { UserInfo } from '../rest/auth/user-info.ts';
import { forbidden } from '../rest/reply/status-error.ts';
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, textAt } from '../store/read-member.ts';

const group = 'certificates.k8s.io';
const requests = { group, plural: 'certificatesigningrequests' };

/** Sets the user fields of a new CSR to the authenticated user, overwriting those in the request. */
export function withRequester(request: KubeObject, user: UserInfo | undefined): KubeObject {
  const { username: _, uid: __, groups: ___, extra: ____, ...spec } = objectAt(request, 'spec');
  if (user === undefined) return { ...request, spec };
  const { name: username, uid, groups, extra } = user;
  const sender: JsonObject = { username, ...(uid === undefined ? {} : { uid }), groups: [...groups] };
  if (extra !== undefined) {
    sender['extra'] = Object.fromEntries(Object.entries(extra).map(([key, values]) => [key, [...values]]));
  }
  return { ...request, spec: { ...spec, ...sender } };
}

/** @throws StatusError 403 if the user may not approve or sign for the CSR's signer. */
export function checkSigner(
  { authorizer }: ApiCore,
  next: KubeObject,
  old: KubeObject,
  subresource: string | undefined,
  user: UserInfo | undefined,
): void {
  const isSigned = objectAt(next, 'status')['certificate'] !== objectAt(old, 'status')['certificate'];
  const verb = subresource === 'approval' ? 'approve' : subresource === 'status' && isSigned ? 'sign' : undefined;
  if (verb === undefined || user === undefined) return;
  const signer = textAt(objectAt(old, 'spec'), 'signerName');
  const names = [signer, `${signer.split('/', 1)[0]}/*`];
  if (names.some((name) => authorizer.allows(user, resourceAccess(verb, group, 'signers', { name })))) return;
  const detail = `user not permitted to ${verb} requests with signerName "${signer}"`;
  throw forbidden(requests, old.metadata.name, detail);
}
