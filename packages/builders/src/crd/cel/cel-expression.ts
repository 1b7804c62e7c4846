/**
 * CEL expressions parsed far enough to estimate their cost: calls, loops and fields. Only the API server checks
 * whether an expression compiles.
 */

export type Expression =
  | { readonly kind: 'literal'; readonly size: number }
  | { readonly kind: 'name'; readonly name: string }
  | { readonly kind: 'field'; readonly of: Expression; readonly name: string }
  | { readonly kind: 'has'; readonly field: Expression }
  | { readonly kind: 'list'; readonly items: readonly Expression[] }
  | { readonly kind: 'map'; readonly entries: readonly Expression[] }
  | { readonly kind: 'call'; readonly name: string; readonly args: readonly Expression[] }
  | {
      readonly kind: 'loop';
      readonly macro: string;
      readonly range: Expression;
      readonly variables: readonly string[];
      readonly body: readonly Expression[];
    };

/** Macros, and how many variables they bind by their number of arguments. */
const loops: Readonly<Record<string, number>> = {
  'all/2': 1,
  'all/3': 2,
  'exists/2': 1,
  'exists/3': 2,
  'exists_one/2': 1,
  'existsOne/2': 1,
  'existsOne/3': 2,
  'map/2': 1,
  'map/3': 1,
  'filter/2': 1,
  'transformList/3': 2,
  'transformList/4': 2,
  'transformMap/3': 2,
  'transformMap/4': 2,
};

const tokens =
  /\s+|\/\/[^\n]*|([rRbB]{0,2}(?:"""[\s\S]*?"""|'''[\s\S]*?'''|"(?:\\.|[^"\\])*"|'(?:\\.|[^'\\])*'))|(0x[\da-fA-F]+u?|\d+(?:\.\d+)?(?:[eE][+-]?\d+)?u?)|([A-Za-z_]\w*)|(&&|\|\||[=!<>]=|\.\?|\[\?|[-+*/%<>!?:.,()[\]{}])/gy;

/** Binary operators from the loosest to the tightest. */
const operators: readonly (readonly string[])[] = [
  ['||'],
  ['&&'],
  ['==', '!=', '<', '<=', '>', '>=', 'in'],
  ['+', '-'],
  ['*', '/', '%'],
];

/** The expression, or undefined for a string that is not one. */
export function parseCel(source: string): Expression | undefined {
  const words: string[] = [];
  let end = 0;
  for (const match of source.matchAll(tokens)) {
    end = match.index + match[0].length;
    if (match.slice(1).some((group) => group !== undefined)) words.push(match[0]);
  }
  if (end !== source.length) return undefined;
  try {
    const parser = new Parser(words);
    const expression = parser.ternary();
    return parser.isDone() ? expression : undefined;
  } catch (error) {
    if (error instanceof SyntaxError) return undefined;
    throw error;
  }
}

class Parser {
  readonly #words: readonly string[];
  #at = 0;

  constructor(words: readonly string[]) {
    this.#words = words;
  }

  isDone(): boolean {
    return this.#at === this.#words.length;
  }

  ternary(): Expression {
    const condition = this.#binary(0);
    if (!this.#take('?')) return condition;
    const yes = this.ternary();
    this.#expect(':');
    return { kind: 'call', name: '?:', args: [condition, yes, this.ternary()] };
  }

  #binary(level: number): Expression {
    const known = operators[level];
    if (known === undefined) return this.#unary();
    let left = this.#binary(level + 1);
    while (known.includes(this.#words[this.#at] ?? '')) {
      const name = this.#next();
      left = { kind: 'call', name, args: [left, this.#binary(level + 1)] };
    }
    return left;
  }

  #unary(): Expression {
    if (this.#take('!')) return { kind: 'call', name: '!', args: [this.#unary()] };
    if (this.#take('-')) return { kind: 'call', name: 'negate', args: [this.#unary()] };
    return this.#members(this.#primary());
  }

  #members(start: Expression): Expression {
    let value = start;
    for (;;) {
      if (this.#take('.') || this.#take('.?')) {
        const name = this.#next();
        value = this.#take('(') ? call(name, value, this.#list(')')) : { kind: 'field', of: value, name };
      } else if (this.#take('[') || this.#take('[?')) {
        const [index, ...rest] = this.#list(']');
        if (index === undefined || rest.length > 0) throw new SyntaxError('index');
        value = { kind: 'call', name: '[]', args: [value, index] };
      } else return value;
    }
  }

  #primary(): Expression {
    if (this.#take('(')) {
      const inner = this.ternary();
      this.#expect(')');
      return inner;
    }
    if (this.#take('[')) return { kind: 'list', items: this.#list(']') };
    if (this.#take('{')) return { kind: 'map', entries: this.#list('}') };
    const word = this.#next();
    const quoted = /^[rRbB]*("""|'''|"|')/.exec(word);
    if (quoted !== null) return { kind: 'literal', size: word.length - quoted[0].length - (quoted[1]?.length ?? 0) };
    if (/^\d|^(true|false|null)$/.test(word)) return { kind: 'literal', size: 1 };
    if (!/^[A-Za-z_]/.test(word)) throw new SyntaxError(word);
    return this.#take('(') ? call(word, undefined, this.#list(')')) : { kind: 'name', name: word };
  }

  /** Items up to `end`; the keys and values of a map are items alike. */
  #list(end: string): Expression[] {
    const items: Expression[] = [];
    while (!this.#take(end)) {
      items.push(this.ternary());
      if (!this.#take(',') && !this.#take(':') && this.#words[this.#at] !== end) throw new SyntaxError(end);
    }
    return items;
  }

  #next(): string {
    const word = this.#words[this.#at++];
    if (word === undefined) throw new SyntaxError('end');
    return word;
  }

  #take(word: string): boolean {
    if (this.#words[this.#at] !== word) return false;
    this.#at += 1;
    return true;
  }

  #expect(word: string): void {
    if (!this.#take(word)) throw new SyntaxError(word);
  }
}

function call(name: string, target: Expression | undefined, args: readonly Expression[]): Expression {
  const [first] = args;
  if (target === undefined) {
    return name === 'has' && first !== undefined ? { kind: 'has', field: first } : { kind: 'call', name, args };
  }
  const count = loops[`${name}/${args.length}`];
  if (count === undefined) {
    // sets.contains(a, b) is a function with a qualified name, not a method
    const isQualified = target.kind === 'name' && ['sets', 'strings', 'math', 'base64', 'lists'].includes(target.name);
    return { kind: 'call', name, args: isQualified ? args : [target, ...args] };
  }
  const variables = args.slice(0, count).map((variable) => (variable.kind === 'name' ? variable.name : ''));
  return { kind: 'loop', macro: name, range: target, variables, body: args.slice(count) };
}
