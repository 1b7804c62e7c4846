/** Describes an error in a YAML text, with the fix. The parser's own messages are not used, because some quote the text. */
import type * as Yaml from 'yaml';
import type { YamlLibrary } from './yaml-library.ts';

export interface YamlProblem {
  /** Where in the text it is. */
  readonly offset: number;
  readonly message: string;
}

/** kubectl rejects control characters. The others end a line in its YAML 1.1, and not in the parser's YAML 1.2. */
const controlCharacter = /[^\t\n\r -\u{10ffff}]/u;
const otherLineEnd = /\r(?!\n)|[\u0085\u2028\u2029]/;

/** The first character that would give another value than in kubectl. */
export function characterProblem(text: string): YamlProblem | undefined {
  const found = controlCharacter.exec(text) ?? otherLineEnd.exec(text);
  if (found === null || isJson(text)) return undefined;
  const { 0: character, index: offset } = found;
  if (character === '\0') return { offset, message: 'this file is not UTF-8 text; save it as UTF-8' };
  if (character === '\r') return { offset, message: 'a line ends with CR alone; save the file with LF or CRLF' };
  const code = codeOf(character);
  const fix = `write it as \\u${code} in double quotes, or use JSON, as kubectl get -o json prints it`;
  return { offset, message: `this line has the character U+${code}, which YAML does not keep; ${fix}` };
}

const noComments = 'this line has a // comment, which neither JSON nor YAML has; remove it';

/** Causes that a line shows better than the parser's code does. They explain an error, and reject nothing. */
const causes = [
  [/\{\{/, 'this is a template; import the rendered manifests, such as the output of helm template'],
  [/^\s*```/, 'this line is a Markdown code fence; remove it'],
  [/^\s*\/\//, noComments],
  [/^\{/, 'if this line begins another JSON object, write a line --- before it; otherwise the object is malformed'],
] as const;
const invisibleCharacter = /[^\S \t\r]|\p{Cf}/u;

const explanations: Partial<Record<Yaml.ErrorCode, string>> = {
  BAD_DQ_ESCAPE: 'a backslash in double quotes begins no valid escape; double it, or use single quotes',
  BAD_INDENT: 'this line is not indented like the others of its map or list, or a bracket before it is not closed',
  BAD_SCALAR_START: 'a value begins with a reserved character, such as @ or %; quote it',
  BLOCK_AS_IMPLICIT_KEY:
    'a value contains ": ", or the next line is indented too far; quote the value, or align the line',
  MISSING_CHAR:
    'a quote, colon, comma, dash, bracket or the space before a # is missing; further lines of a quoted string must be indented below its key',
  MULTILINE_IMPLICIT_KEY: 'this line is not "key: value"; write a colon and a space after the key',
  TAB_AS_INDENT: 'this line is indented with a tab; use spaces',
};

/** The first problem of a document; undefined if there is none. */
export function yamlProblem(yaml: YamlLibrary, document: Yaml.Document, text: string): YamlProblem | undefined {
  const [error] = document.errors;
  const problem =
    error === undefined ? (strangeKey(yaml, document) ?? ambiguousString(yaml, document, text)) : syntaxProblem(error);
  return problem && { ...problem, message: causeIn(lineAt(text, problem.offset)) ?? problem.message };
}

export function problemAt(node: Yaml.Node | null, message: string): YamlProblem {
  return { offset: node?.range?.[0] ?? 0, message };
}

function syntaxProblem({ code, pos: [offset] }: Yaml.YAMLParseError): YamlProblem {
  return {
    offset,
    message: explanations[code] ?? `this is not valid YAML: ${code.toLowerCase().replaceAll('_', ' ')}`,
  };
}

/** kubectl rejects a collection as a key. The other keys are the remains of a mistake, and would silently take the place of the intended key. */
function strangeKey(yaml: YamlLibrary, document: Yaml.Document): YamlProblem | undefined {
  let found: YamlProblem | undefined;
  yaml.visit(document, {
    Map(_, { items, flow }) {
      for (const { key } of items) {
        if (yaml.isCollection(key)) found ??= problemAt(key, 'a key must be a string');
        if (!yaml.isScalar(key) || key.type !== 'PLAIN') continue;
        if (/^[\u00a0\ufeff]/.test(key.source ?? '')) found ??= problemAt(key, 'a key begins with a space');
        if (flow === true && key.source?.startsWith('//')) found ??= problemAt(key, noComments);
      }
    },
  });
  return found;
}

/** The forms of a string that the parser and kubectl read differently. kubectl writes neither. */
const ambiguousForms: Partial<Record<Yaml.Scalar.Type, RegExp>> = {
  QUOTE_DOUBLE: /(?<!\\)(?:\\\\)*\\\r?\n[ \t]*\r?\n/, // an empty line after an escaped line end
  BLOCK_LITERAL: /^\|[-+]?\d.*[\r\n]+ \s*$/, // only spaces, after a stated indentation
  BLOCK_FOLDED: /^>[-+]?\d.*[\r\n]+ \s*$/,
};

function ambiguousString({ visit }: YamlLibrary, document: Yaml.Document, text: string): YamlProblem | undefined {
  let found: YamlProblem | undefined;
  visit(document, {
    Scalar(_, scalar) {
      const [start, end] = scalar.range ?? [0, 0];
      if (scalar.type !== undefined && ambiguousForms[scalar.type]?.test(text.slice(start, end)))
        found ??= problemAt(
          scalar,
          'YAML readers disagree on the blank lines of this string; write it on one line, in double quotes',
        );
    },
  });
  return found;
}

function causeIn(line: string): string | undefined {
  const [invisible] = invisibleCharacter.exec(line) ?? [];
  if (invisible === undefined) return causes.find(([pattern]) => pattern.test(line))?.[1];
  return `this line has the invisible character U+${codeOf(invisible)}, as text from a web page often does; type the line again`;
}

function lineAt(text: string, offset: number): string {
  const end = text.indexOf('\n', offset);
  return text.slice(text.lastIndexOf('\n', offset - 1) + 1, end === -1 ? undefined : end);
}

function codeOf(character: string): string {
  return (character.codePointAt(0) ?? 0).toString(16).toUpperCase().padStart(4, '0');
}

/** kubectl reads JSON with a JSON parser, which agrees with YAML 1.2. */
function isJson(text: string): boolean {
  try {
    JSON.parse(text);
    return !/\r(?!\n)/.test(text);
  } catch {
    return false;
  }
}
