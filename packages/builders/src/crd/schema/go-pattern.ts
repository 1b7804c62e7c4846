/**
 * Regular expressions as the API server evaluates them: Go's syntax, matched without backtracking.
 *
 * A pattern becomes a function from the positions where a match may start to the positions where it may end. JavaScript's
 * `RegExp` only tests single characters, so the syntaxes cannot be confused and no pattern takes exponential time.
 *
 * @see https://pkg.go.dev/regexp/syntax
 */

/** A pattern that Go accepts, one that it rejects, or one whose meaning depends on the Go version. */
export type GoPattern =
  | { readonly kind: 'valid'; matches(text: string): boolean }
  | { readonly kind: 'invalid'; readonly problem: string }
  | { readonly kind: 'unknown' };

type Positions = ReadonlySet<number>;
type Step = (text: readonly string[], starts: Positions) => Positions;
type CharacterTest = (character: string) => boolean;

/** Parses `pattern`. Never throws. */
export function goPattern(pattern: string): GoPattern {
  try {
    const step = new Parser(pattern).parse();
    const matches = (text: string): boolean => {
      const characters = Array.from(text);
      return step(characters, new Set([...characters.keys(), characters.length])).size > 0;
    };
    return { kind: 'valid', matches };
  } catch (error) {
    return error instanceof InvalidPattern ? { kind: 'invalid', problem: error.message } : { kind: 'unknown' };
  }
}

class InvalidPattern extends Error {}

const maxRepetition = 1000;

/** The POSIX classes, and `\d`, `\s` and `\w`. All are ASCII only. */
const asciiClasses: Readonly<Record<string, string>> = {
  alnum: '0-9A-Za-z',
  alpha: 'A-Za-z',
  ascii: '\0-\x7f',
  blank: '\t ',
  cntrl: '\0-\x1f\x7f',
  digit: '0-9',
  graph: '!-~',
  lower: 'a-z',
  print: ' -~',
  punct: '!-/:-@[-`{-~',
  space: '\t-\r ',
  upper: 'A-Z',
  word: '0-9A-Za-z_',
  xdigit: '0-9A-Fa-f',
  '\\d': '0-9',
  '\\s': '\t\n\f\r ',
  '\\w': '0-9A-Za-z_',
};

class Parser {
  #rest: string;
  /** Those of `i`, `m` and `s` that are in effect. */
  #flags = '';

  constructor(pattern: string) {
    this.#rest = pattern;
  }

  parse(): Step {
    const step = this.#alternatives();
    if (this.#rest !== '') throw new InvalidPattern('a ")" has no "("');
    return step;
  }

  /** Consumes what `token` matches at the current position. */
  #read(token: RegExp): RegExpExecArray | undefined {
    const match = token.exec(this.#rest) ?? undefined;
    this.#rest = this.#rest.slice(match?.[0].length);
    return match;
  }

  #alternatives(): Step {
    const branches = [this.#sequence()];
    while (this.#read(/^\|/)) branches.push(this.#sequence());
    return (text, starts) => new Set(branches.flatMap((branch) => [...branch(text, starts)]));
  }

  #sequence(): Step {
    const steps: Step[] = [];
    for (let wasRepetition = false; /^[^|)]/.test(this.#rest); ) {
      const repetition = this.#read(/^(?:([*+?])|\{(0|[1-9]\d*)(,(0|[1-9]\d*)?)?\})\??/);
      if (repetition === undefined) steps.push(...this.#atoms());
      else steps.push(repeated(wasRepetition ? undefined : steps.pop(), repetition));
      wasRepetition = repetition !== undefined;
    }
    return (text, starts) => steps.reduce((positions, step) => step(text, positions), starts);
  }

  /** One step, except for `(?flags)`, which has none, and `\Q…\E`, which has one per character. */
  #atoms(): Step[] {
    if (this.#rest.startsWith('(')) return this.#group();
    const quoted = this.#read(/^\\Q(.*?)(?:\\E|$)/s)?.[1];
    if (quoted !== undefined) return Array.from(quoted, (each) => consuming(this.#range(each.codePointAt(0) ?? 0)));
    const anchor = this.#read(/^(?:[$^]|\\[AzbB])/)?.[0];
    if (anchor !== undefined) return [anchored(anchor, this.#flags.includes('m'))];
    if (this.#read(/^\./)) return [consuming(this.#flags.includes('s') ? () => true : (each) => each !== '\n')];
    if (this.#read(/^\[/)) return [consuming(this.#bracket())];
    return [consuming(this.#escapedClass() ?? this.#range(this.#codePoint()))];
  }

  #group(): Step[] {
    if (/^\(\?<?[=!]/.test(this.#rest)) throw new InvalidPattern('look-around is not supported; use a CEL rule');
    const outer = this.#flags;
    const opening = this.#read(/^\((?:(?!\?)|\?P?<\w+>|\?([imsU]*)(?:-([imsU]+))?([:)]))/);
    if (opening === undefined) throw new InvalidPattern(`"${this.#rest.slice(0, 3)}" does not start a group`);
    const [, on = '', off = '', end] = opening;
    this.#flags = (outer + on).replaceAll(/./g, (flag) => (off.includes(flag) ? '' : flag));
    if (end === ')') return []; // the flags hold until the enclosing group ends
    const step = this.#alternatives();
    if (!this.#read(/^\)/)) throw new InvalidPattern('a "(" has no ")"');
    this.#flags = outer;
    return [step];
  }

  #bracket(): CharacterTest {
    const isNegated = this.#read(/^\^/) !== undefined;
    const members: CharacterTest[] = [];
    do {
      if (this.#rest === '') throw new InvalidPattern('a "[" has no "]"');
      members.push(this.#posixClass() ?? this.#escapedClass() ?? this.#bracketRange());
    } while (!this.#read(/^\]/));
    return (character) => members.some((member) => member(character)) !== isNegated;
  }

  #bracketRange(): CharacterTest {
    const low = this.#codePoint();
    const high = this.#read(/^-(?=[^\]])/) ? this.#codePoint() : low;
    if (high < low) throw new InvalidPattern(`the range ${String.fromCodePoint(low, 45, high)} runs backwards`);
    return this.#range(low, high);
  }

  #posixClass(): CharacterTest | undefined {
    const [whole, negation, name = ''] = this.#read(/^\[:(\^?)(.*?):\]/s) ?? [];
    if (whole === undefined) return undefined;
    if (name.startsWith('\\') || !Object.hasOwn(asciiClasses, name)) {
      throw new InvalidPattern(`there is no character class ${whole}`);
    }
    return this.#oneOf(asciiClasses[name] ?? '', negation === '^');
  }

  /** `\d`, `\W`, `\pL`, `\P{^Greek}` and the like. */
  #escapedClass(): CharacterTest | undefined {
    const perl = this.#read(/^\\[dsw]/i)?.[0];
    if (perl !== undefined) return this.#oneOf(asciiClasses[perl.toLowerCase()] ?? '', perl !== perl.toLowerCase());
    const [, letter, short, negation, name = short] = this.#read(/^\\([pP])(?:([A-Z])|\{(\^?)([\w -]+)\})/) ?? [];
    if (name === undefined) return undefined;
    const isNegated = (letter === 'P') !== (negation === '^');
    // `RegExp` throws for an unknown script. Go's list of names depends on its version, so the pattern is not judged.
    return this.#oneOf(`\\p{${/^([CLMNPSZ][a-z]?|Any)$/.test(name) ? '' : 'Script='}${name}}`, isNegated);
  }

  /** One character, escaped or not. */
  #codePoint(): number {
    const [, octal, shortHex, hex = shortHex, control, escaped, plain = escaped] =
      this.#read(
        /^(?:\\(0[0-7]{0,2}|[1-7][0-7]{1,2})|\\x(?:(\p{AHex}{2})|\{(\p{AHex}+)\})|\\([afnrtv])|\\((?![\dA-Za-z])\p{ASCII})|([^\\]))/u,
      ) ?? [];
    if (plain !== undefined) return plain.codePointAt(0) ?? 0;
    if (control !== undefined) return 7 + 'abtnvfr'.indexOf(control);
    const value = octal === undefined ? Number.parseInt(hex ?? '', 16) : Number.parseInt(octal, 8);
    if (value <= 0x10ffff) return value;
    throw new InvalidPattern(`"${this.#rest.slice(0, 2) || '\\x'}" is not an escape sequence of Go`);
  }

  #range(low: number, high = low): CharacterTest {
    return this.#oneOf(`\\u{${low.toString(16)}}-\\u{${high.toString(16)}}`, false);
  }

  #oneOf(members: string, isNegated: boolean): CharacterTest {
    const expression = new RegExp(`[${members}]`, this.#flags.includes('i') ? 'iu' : 'u');
    return (character) => expression.test(character) !== isNegated;
  }
}

function consuming(test: CharacterTest): Step {
  return (text, starts) =>
    new Set([...starts].filter((at) => at < text.length && test(text[at] ?? '')).map((at) => at + 1));
}

function anchored(anchor: string, isMultiline: boolean): Step {
  const isEdge = (neighbour: string | undefined): boolean =>
    neighbour === undefined || (isMultiline && anchor.length === 1 && neighbour === '\n');
  const holds = (before: string | undefined, after: string | undefined): boolean => {
    if (anchor === '^' || anchor === '\\A') return isEdge(before);
    if (anchor === '$' || anchor === '\\z') return isEdge(after);
    return (/\w/.test(before ?? '') !== /\w/.test(after ?? '')) === (anchor === '\\b');
  };
  return (text, starts) => new Set([...starts].filter((at) => holds(text[at - 1], text[at])));
}

function repeated(step: Step | undefined, [operator, sign, low, comma, high]: RegExpExecArray): Step {
  if (step === undefined) throw new InvalidPattern(`"${operator}" has nothing to repeat`);
  const min = Number(low ?? sign === '+');
  const max = sign === '?' ? 1 : sign === undefined && comma === undefined ? min : Number(high ?? Infinity);
  if (min > max) throw new InvalidPattern(`${operator} runs backwards`);
  if (Math.max(min, Number(high ?? 0)) > maxRepetition) {
    throw new InvalidPattern(
      `${operator} exceeds the limit of ${maxRepetition} repetitions; use minLength and maxLength`,
    );
  }
  return (text, starts) => {
    let frontier = starts;
    for (let count = 0; count < min && frontier.size > 0; count++) frontier = step(text, frontier);
    const ends = new Set(frontier);
    for (let count = min; count < max && frontier.size > 0; count++) {
      frontier = new Set([...step(text, frontier)].filter((at) => !ends.has(at)));
      for (const at of frontier) ends.add(at);
    }
    return ends;
  };
}
