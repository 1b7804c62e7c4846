/** The impersonation headers for the `as` fields of a kubeconfig. */
import type { Credentials } from './cluster-auth.ts';
import type { KubeconfigFields } from './kubeconfig-fields.ts';

/** @throws RuntimeError `KUBECONFIG_INVALID` naming file, field and fix. */
export function impersonationHeaders(user: KubeconfigFields): Pick<Credentials, 'headers' | 'listHeaders'> {
  const [name, uid, groups] = [user.text('as'), user.text('as-uid'), user.texts('as-groups')];
  const extra = user.section('as-user-extra');
  const lists: Record<string, readonly string[]> = {};
  if (groups.length > 0) lists['impersonate-group'] = groups.map((group) => headerText(user, 'as-groups', group));
  for (const key of extra?.names ?? []) {
    const values = extra?.texts(key) ?? [];
    lists[`impersonate-extra-${headerName(key)}`] = values.map((value) => headerText(user, 'as-user-extra', value));
  }
  const besides = ['as-uid', 'as-groups', 'as-user-extra'].find((field) => hasContent(user.raw(field)));
  if (name === '' && besides !== undefined) {
    throw user.invalid(besides, 'is set without a user to act as; add "as: NAME"');
  }
  return {
    headers: {
      ...(name === '' ? {} : { 'impersonate-user': headerText(user, 'as', name) }),
      ...(uid === '' ? {} : { 'impersonate-uid': headerText(user, 'as-uid', uid) }),
    },
    ...(Object.keys(lists).length === 0 ? {} : { listHeaders: lists }),
  };
}

function hasContent(value: unknown): boolean {
  return typeof value === 'object' && value !== null ? Object.keys(value).length > 0 : (value ?? '') !== '';
}

/** Header lines are written byte by byte; the API server reads them as UTF-8. */
function headerText(user: KubeconfigFields, field: string, value: string): string {
  // oxlint-disable-next-line no-control-regex -- control characters are what is looked for
  if (!/[\x00-\x08\x0a-\x1f\x7f]/.test(value)) return Buffer.from(value, 'utf8').toString('latin1');
  throw user.invalid(field, 'holds a line break or other control character, which an HTTP header cannot carry');
}

/** Keys such as `example.com/team`: characters that a header name cannot contain are percent-encoded, as `%2f`. */
function headerName(key: string): string {
  return [...Buffer.from(key.toLowerCase(), 'utf8')]
    .map((byte) => {
      const char = String.fromCharCode(byte);
      return /[a-z0-9!#$&'*+.^_`|~-]/.test(char) ? char : `%${byte.toString(16).padStart(2, '0')}`;
    })
    .join('');
}
