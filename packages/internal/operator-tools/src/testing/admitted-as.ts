/** Credentials with which the embedded API server shows another user to admission, and still authorizes the original one. */
import { type ClusterAuth, RuntimeError } from '@k8sop/runtime';

/** @throws RuntimeError `OPTION_INVALID` */
export function admittedAs(
  auth: ClusterAuth,
  user: { readonly username: string; readonly groups?: readonly string[] },
): ClusterAuth {
  const { username, groups = [] } = user;
  if (!Array.isArray(groups) || ![username, ...groups].every((name) => typeof name === 'string' && name !== '')) {
    const fix = "write it as in { username: 'ann', groups: ['developers'] }";
    throw new RuntimeError('OPTION_INVALID', `the option as is ${JSON.stringify(user)}; ${fix}`);
  }
  const headers = { 'impersonate-user': headerText(username), 'k8sop-admission-only': 'true' };
  const listHeaders = { 'impersonate-group': groups.map(headerText) };
  return {
    ...auth,
    async credentials(options) {
      const own = await auth.credentials(options);
      return { ...own, headers: { ...own.headers, ...headers }, listHeaders };
    },
  };
}

/** A header is sent byte by byte, and the API server reads it as UTF-8. */
function headerText(name: string): string {
  return Buffer.from(name, 'utf8').toString('latin1');
}
