/** The values of a YAML or JSON text, as kubectl reads them. Text that the parser would read differently is rejected, and never repaired. */
import type * as Yaml from 'yaml';
import { kubectlYaml } from '../values/kubectl-yaml.ts';
import { nestsDeeperThan } from '../values/nesting.ts';
import { expandAliases } from './expand-aliases.ts';
import { FileError } from './file-error.ts';
import { duplicateKeys, keyBeforeMerge, roundedIntegers } from './lost-values.ts';
import type { YamlLibrary } from './yaml-library.ts';
import { characterProblem, problemAt, type YamlProblem, yamlProblem } from './yaml-problem.ts';

/** The parser and the code generators recurse, and Node's stack holds somewhat more. A large CRD has about 30 levels. */
export const maxFileNesting = 200;
const nestedTooDeeply = `values are nested beyond the limit of ${maxFileNesting} levels; flatten them`;

/** Listeners for the values that reading loses. Their messages quote the key or the number. */
export interface LostValueListeners {
  /** kubectl silently uses the last value of a duplicate key. */
  readonly onDuplicateKey?: ((message: string, line: number) => void) | undefined;
  readonly onRoundedInteger?: ((message: string, line: number) => void) | undefined;
}

/**
 * Yields the value of each document. The parser's nodes need many times the memory of the values, so only one document has them at a time.
 * @throws FileError
 */
export function* parseYaml(yaml: YamlLibrary, text: string, listeners: LostValueListeners = {}): Generator<unknown> {
  const { onDuplicateKey, onRoundedInteger } = listeners;
  const lines = linesOf(yaml, text);
  const lineOf = ({ offset }: YamlProblem): number => lines.linePos(offset).line;
  const reject = (problem: YamlProblem | undefined): void => {
    if (problem !== undefined) throw new FileError(problem.message, lineOf(problem));
  };
  reject(characterProblem(text));
  const composer = new yaml.Composer({ ...kubectlYaml, logLevel: 'error', uniqueKeys: false });
  for (const document of composer.compose(tokensOf(yaml, text, reject))) {
    reject(yamlProblem(yaml, document, text));
    if (onDuplicateKey) for (const one of duplicateKeys(yaml, document)) onDuplicateKey(one.message, lineOf(one));
    if (onRoundedInteger) for (const one of roundedIntegers(yaml, document)) onRoundedInteger(one.message, lineOf(one));
    reject(expandAliases(yaml, document));
    const value = valueOf(document, reject);
    reject(keyBeforeMerge(yaml, document));
    yield value;
  }
}

type Reject = (problem: YamlProblem) => void;

/** The parser's own loop, which ends at the limit before the deeper levels fill the heap. */
function* tokensOf({ Lexer, Parser }: YamlLibrary, text: string, reject: Reject): Generator<Yaml.CST.Token> {
  const parser = new Parser();
  for (const lexeme of new Lexer().lex(text)) {
    yield* parser.next(lexeme);
    // The stack also holds the document and the current scalar.
    if (parser.stack.length > maxFileNesting + 2) reject({ offset: parser.offset - 1, message: nestedTooDeeply });
  }
  yield* parser.end();
}

function valueOf(document: Yaml.Document, reject: Reject): unknown {
  let value: unknown;
  try {
    value = document.toJS();
  } catch (error) {
    const message = error instanceof RangeError ? nestedTooDeeply : 'a merge key (<<) in this document names no map';
    reject(problemAt(document.contents, message));
  }
  // Aliases add levels that the parser does not see.
  if (nestsDeeperThan(maxFileNesting, value)) reject(problemAt(document.contents, nestedTooDeeply));
  return value;
}

function linesOf({ LineCounter }: YamlLibrary, text: string): Yaml.LineCounter {
  const lines = new LineCounter();
  lines.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
  return lines;
}
