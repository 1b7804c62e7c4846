/** All functions a rule can call, by name and call style (global or member). */
import { authorizerLibrary } from './authorizer-library.ts';
import { comparisonLibrary } from './comparison-library.ts';
import { formatLibrary } from './format-library.ts';
import { listExtension } from './list-extension.ts';
import { listLibrary } from './list-library.ts';
import { networkLibrary } from './network-library.ts';
import { numberLibrary } from './number-library.ts';
import { optionalLibrary } from './optional-library.ts';
import type { Overload } from './overload.ts';
import { quantityLibrary } from './quantity-library.ts';
import { semverLibrary } from './semver-library.ts';
import { textLibrary } from './text-library.ts';
import { timeLibrary } from './time-library.ts';

const libraries = [
  comparisonLibrary,
  numberLibrary,
  textLibrary,
  listLibrary,
  listExtension,
  timeLibrary,
  optionalLibrary,
  quantityLibrary,
  networkLibrary,
  formatLibrary,
  semverLibrary,
  authorizerLibrary,
];

const byName = Map.groupBy(
  libraries.flatMap(({ overloads }) => overloads),
  ({ name, isMember }) => `${isMember ? '.' : ''}${name}`,
);

/** The overloads of a function, or none when there is no such function. */
export function overloadsOf(name: string, isMember: boolean): readonly Overload[] {
  return byName.get(`${isMember ? '.' : ''}${name}`) ?? [];
}

/** Whether a function of this name exists, in either call style. */
export function isFunction(name: string): boolean {
  return byName.has(name) || byName.has(`.${name}`);
}
