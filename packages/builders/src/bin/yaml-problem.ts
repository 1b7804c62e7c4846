/** Describes an error in a YAML document, with the fix. */
import type * as Yaml from 'yaml';

export interface YamlProblem {
  /** Where in `text` it is. */
  readonly offset: number;
  readonly message: string;
}

export const nestedTooDeeply =
  "values are nested beyond the limit of Node's call stack, which is several hundred levels; flatten them";

const noBreakSpace =
  'this line has a no-break space, as text copied from a web page often does; replace it with a normal space';

/** Better explanations than the parser's, for lines that match a pattern. */
const causes = [
  [/\{\{/, 'this is a template; import the rendered manifests, such as the output of helm template'],
  [/\u00a0/, noBreakSpace],
  [/^\s*```/, 'this line is a Markdown code fence; remove it'],
  [/^\s*\/\//, 'this line is a // comment, which neither JSON nor YAML has; remove it'],
] as const;

/** The first problem; undefined if there is none. */
export function yamlProblem(yaml: typeof Yaml, document: Yaml.Document, text: string): YamlProblem | undefined {
  const [error] = document.errors;
  const problem = error === undefined ? strangeNode(yaml, document) : syntaxProblem(error);
  if (problem === undefined) return undefined;
  const line = lineAt(text, problem.offset);
  const cause = causes.find(([pattern]) => pattern.test(line));
  return cause === undefined ? problem : { ...problem, message: cause[1] };
}

export function problemAt(node: Yaml.Node | null, message: string): YamlProblem {
  return { offset: node?.range?.[0] ?? 0, message };
}

function syntaxProblem({ code, message, pos: [offset] }: Yaml.YAMLParseError): YamlProblem {
  return { offset, message: code === 'RESOURCE_EXHAUSTION' ? nestedTooDeeply : message };
}

/** Finds a node that the parser accepts but kubectl rejects. */
function strangeNode({ isCollection, isNode, visit }: typeof Yaml, document: Yaml.Document): YamlProblem | undefined {
  let found: YamlProblem | undefined;
  const stop = (node: Yaml.Node, message: string): symbol => {
    found = problemAt(node, message);
    return visit.BREAK;
  };
  visit(document, {
    Scalar: (_, scalar) =>
      scalar.type === 'PLAIN' && /^\u00a0|:\u00a0/.test(scalar.source ?? '') ? stop(scalar, noBreakSpace) : undefined,
    Pair: (_, { key }) => (isNode(key) && isCollection(key) ? stop(key, 'a key must be a string') : undefined),
  });
  return found;
}

function lineAt(text: string, offset: number): string {
  const end = text.indexOf('\n', offset);
  return text.slice(text.lastIndexOf('\n', offset - 1) + 1, end === -1 ? undefined : end);
}

export function isStackOverflow(error: unknown): boolean {
  return error instanceof RangeError && error.message.includes('call stack');
}
