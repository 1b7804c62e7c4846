/** The rules of one kind, apart from those of metadata that hold for all. */
import type { NameRule } from '../name-rules.ts';
import type { Change } from './change-checks.ts';
import type { Check } from './checks.ts';

export interface KindRules {
  /** The rule for `metadata.name`. @default a DNS subdomain */
  readonly name?: NameRule;
  /** Checks the whole object on create and update. */
  readonly object?: Check;
  /** Additional checks on create. */
  readonly create?: Check;
  /** Additional checks on update, such as immutable fields. */
  readonly update?: Change;
  /** Instead of `update`, for a write to `/ephemeralcontainers`. */
  readonly debug?: Change;
  /** Instead of `update`, for a write to `/resize`. */
  readonly resize?: Change;
  /** Checks a write to `/status`; without it, any status of the right type is accepted. */
  readonly status?: Change;
}

/** By `group/Kind`, or `Kind` of the core group. */
export type RulesByKind = Readonly<Record<string, KindRules>>;
