/** kubectl reads a quoted string whose further lines have any indentation. The parser requires them to be indented below their key. */
import type * as Yaml from 'yaml';

const quotedString = /^(?:'[^']*(?:''[^']*)*'(?!')|"[^"\\]*(?:\\[^][^"\\]*)*")/;
const documentMarker = /^(---|\.\.\.)(\s|$)/m;
/** The lexer's tokens that are not in the text. */
const markers = { document: '\x02', flowError: '\x18', unquotedScalar: '\x1f' };
const markerTokens = Object.values(markers);

interface Position {
  readonly offset: number;
  /** The offsets of the `[` and `{` that are open there, outermost first. */
  readonly brackets: readonly number[];
}

/** Indents those lines. A string keeps its value, which ignores their indentation, and every line keeps its number. */
export function indentQuotedLines(yaml: typeof Yaml, text: string): string {
  const parts: string[] = [];
  let done: Position = { offset: 0, brackets: [] };
  for (let next = nextString(yaml, text, done); next !== undefined; next = nextString(yaml, text, done)) {
    const { offset, brackets } = next;
    const [whole] = quotedString.exec(text.slice(offset)) ?? [];
    if (whole === undefined || documentMarker.test(whole)) break;
    const valueStart = brackets[0] ?? offset;
    const column = valueStart - text.lastIndexOf('\n', valueStart);
    parts.push(text.slice(done.offset, offset), whole.replaceAll('\n', '\n'.padEnd(column + 1)));
    done = { offset: offset + whole.length, brackets };
  }
  return parts.join('') + text.slice(done.offset);
}

/**
 * The next quoted string that the lexer ends before its closing quote. A lexer that resumes within brackets does not know their
 * indentation, so there it is any string of several lines.
 */
function nextString(yaml: typeof Yaml, text: string, from: Position): Position | undefined {
  const brackets = [...from.brackets];
  let { offset } = from;
  let previous = '';
  for (const token of lexerWithin(yaml, brackets.length).lex(text.slice(offset))) {
    if (previous !== markers.unquotedScalar) {
      if (needsIndentation(token, brackets.length > 0)) return { offset, brackets };
      if (token === '[' || token === '{') brackets.push(offset);
      if (token === ']' || token === '}') brackets.pop();
    }
    if (!markerTokens.includes(token)) offset += token.length;
    previous = token;
  }
  return undefined;
}

function needsIndentation(token: string, isInBrackets: boolean): boolean {
  if (!/^['"]/.test(token)) return false;
  return !quotedString.test(token) || (isInBrackets && token.includes('\n'));
}

/** A lexer that has read `depth` opening brackets. */
function lexerWithin({ Lexer }: typeof Yaml, depth: number): Yaml.Lexer {
  const lexer = new Lexer();
  Array.from(lexer.lex(`${'['.repeat(depth)}\n`, true));
  return lexer;
}
