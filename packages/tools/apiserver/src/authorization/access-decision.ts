/** An authorization decision. */
export interface AccessDecision {
  readonly allowed: boolean;
  /** Explicitly denied by a rule for this user; no other authorizer can allow it. */
  readonly denied?: boolean;
  /** The reason in Kubernetes' wording, computed on demand. */
  readonly reason?: () => string;
}
