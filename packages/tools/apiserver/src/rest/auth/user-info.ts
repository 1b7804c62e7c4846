/** The user that makes a request. */
export interface UserInfo {
  readonly name: string;
  readonly uid?: string;
  readonly groups: readonly string[];
  readonly extra?: Readonly<Record<string, readonly string[]>>;
  /** The user that admission sees instead. Authorization and the trace keep this one. */
  readonly admittedAs?: UserInfo;
}

export const anonymous: UserInfo = { name: 'system:anonymous', groups: ['system:unauthenticated'] };

export function isAuthenticated(user: UserInfo): boolean {
  return user.groups.includes('system:authenticated');
}
