export const packageNames = ['raft-core', 'raft-level'] as const;
export type PackageName = (typeof packageNames)[number];

/** A mutant: the sources with one rule broken. If nothing notices, the rule has no test. */
export interface Mutant {
  /** What is broken, in a few words; unique. */
  readonly name: string;
  /** The rule it breaks: a number of the ordering contract (`core/effect.ts`), a section of the paper, or a few words. */
  readonly rule: string;
  /** The package that has the rule and its test. @default 'raft-core' */
  readonly package?: PackageName;
  /** The declaration that holds the rule: `function`, `Class.method` or `constant`, in whichever file. */
  readonly within: string;
  /** Tokens that occur there once, in any format; `…` is any balanced run of them. */
  readonly find: string;
  readonly replace: string;
  /** The test that must fail: its file below the package, and a part of its name. */
  readonly test: readonly [file: string, name: string];
}

export function packageOf(mutant: Mutant): PackageName {
  return mutant.package ?? 'raft-core';
}
