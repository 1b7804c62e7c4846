/** Service accounts as users: their names and groups. */
const prefix = 'system:serviceaccount:';

export function accountUserName(namespace: string, name: string): string {
  return `${prefix}${namespace}:${name}`;
}

export function accountGroups(namespace: string): readonly string[] {
  return ['system:serviceaccounts', `system:serviceaccounts:${namespace}`];
}

export interface AccountName {
  readonly namespace: string;
  readonly name: string;
}

/** `undefined` for every other user. */
export function accountOf(userName: string): AccountName | undefined {
  if (!userName.startsWith(prefix)) return undefined;
  const [namespace = '', name = '', ...more] = userName.slice(prefix.length).split(':');
  return namespace === '' || name === '' || more.length > 0 ? undefined : { namespace, name };
}
