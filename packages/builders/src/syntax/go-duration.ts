/** Durations as Go reads and writes them, such as `1h30m`, `10m0s` and `250ms`. */

type Unit = 'ns' | 'us' | 'µs' | 'ms' | 's' | 'm' | 'h';
type Term<U extends Unit> = `${number}${U}`;
type Literal = '0' | `${Term<'h'> | ''}${Term<'m'> | ''}${Term<'s'> | ''}${Term<Unit>}`;

/** `D` if it can be a duration. The compiler checks a literal; a plain `string`, such as a field of a spec, is checked at run time. */
export type GoDuration<D extends string> = string extends D ? D : D extends Literal ? D : never;

const msPerUnit: Readonly<Record<string, number>> = {
  ns: 1e-6,
  us: 1e-3,
  '\u00b5s': 1e-3, // the micro sign
  '\u03bcs': 1e-3, // the Greek letter
  ms: 1,
  s: 1000,
  m: 60_000,
  h: 3_600_000,
};
const term = /(\d+(?:\.\d*)?|\.\d+)(ns|[u\u00b5\u03bc]s|ms|s|m|h)/y;
/** Further digits are errors of binary fractions: 1.1 × 3,600,000 is not an integer. */
const exactDigits = 15;

/** The milliseconds of `text`, which may be negative. Undefined if it is not a duration. */
export function parseGoDuration(text: string): number | undefined {
  const terms = text.startsWith('-') || text.startsWith('+') ? text.slice(1) : text;
  if (terms === '0') return 0;
  let sum = 0;
  term.lastIndex = 0;
  do {
    const [, amount, unit] = term.exec(terms) ?? [];
    if (unit === undefined) return undefined;
    sum += Number(amount) * Number(msPerUnit[unit]);
  } while (term.lastIndex < terms.length);
  const ms = Number.isInteger(sum) ? sum : Number(sum.toPrecision(exactDigits));
  return text.startsWith('-') ? -ms : ms;
}
