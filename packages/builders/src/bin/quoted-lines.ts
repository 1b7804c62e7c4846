/** kubectl reads a quoted string whose further lines have any indentation. The parser requires them to be indented below their key. */
import type * as Yaml from 'yaml';

const quotedString = /^(?:'(?:[^']|'')*'(?!')|"(?:[^"\\]|\\[^])*")/;
const documentMarker = /^(---|\.\.\.)(\s|$)/m;
/** The lexer's tokens that are not in the text. The last precedes a scalar without quotes. */
const markers = ['\x02', '\x18', '\x1f'];

/** Indents those lines. A string keeps its value, which ignores their indentation, and every line keeps its number. */
export function indentQuotedLines(yaml: typeof Yaml, text: string): string {
  for (let cut = cutString(yaml, text, 0); cut !== undefined; cut = cutString(yaml, text, cut + 1)) {
    const [whole] = quotedString.exec(text.slice(cut)) ?? [];
    if (whole === undefined || documentMarker.test(whole)) break;
    const column = cut - text.lastIndexOf('\n', cut);
    text = text.slice(0, cut) + whole.replaceAll('\n', '\n'.padEnd(column + 1)) + text.slice(cut + whole.length);
  }
  return text;
}

/** The offset of the next quoted string that the lexer ends before its closing quote. */
function cutString({ Lexer }: typeof Yaml, text: string, from: number): number | undefined {
  let [offset, previous] = [0, ''];
  for (const token of new Lexer().lex(text)) {
    if (offset >= from && previous !== '\x1f' && /^['"]/.test(token) && !quotedString.test(token)) return offset;
    if (!markers.includes(token)) offset += token.length;
    previous = token;
  }
  return undefined;
}
