/**
 * kubectl writes YAML 1.1, in which U+2028 and U+2029 are line breaks: it indents what follows them, and a string keeps them. The
 * parser follows YAML 1.2, in which they are ordinary characters.
 * @see https://yaml.org/spec/1.1/#id871856
 */
import type * as Yaml from 'yaml';

/** A closing quote follows its string without indentation. */
const separator = /[\u2028\u2029](?![\u2028\u2029]*')/g;
const lineBreak = /[\n\u2028\u2029]/g;

/** Reads `text` with those line breaks. Text in which they cannot be line breaks, such as JSON, is read as YAML 1.2. */
export function parseDocuments(
  yaml: typeof Yaml,
  text: string,
  options: Parameters<typeof Yaml.parseAllDocuments>[1],
): readonly Yaml.Document[] {
  const broken = /^\s*[{[]/.test(text) ? text : text.replaceAll(separator, '\n');
  const documents: readonly Yaml.Document[] = yaml.parseAllDocuments(broken, options);
  if (broken === text) return documents;
  if (documents.some(({ errors }) => errors.length > 0)) return yaml.parseAllDocuments(text, options);
  for (const document of documents) {
    yaml.visit(document, {
      Scalar(_, node) {
        const source = text.slice(node.range?.[0], node.range?.[1]);
        if (typeof node.value !== 'string' || !/[\u2028\u2029]/.test(source)) return;
        if (node.type === 'BLOCK_LITERAL') {
          const breaks = (source.match(lineBreak) ?? []).slice(1).values(); // the first one ends the header
          node.value = node.value.replaceAll('\n', () => breaks.next().value ?? '\n');
        } else {
          // With the separators inside one line, the parser folds only the other line breaks.
          const joined = source.replaceAll(/[ \t]*([\u2028\u2029])[ \t]*/g, '$1');
          node.value = yaml.parseDocument(node.type === 'BLOCK_FOLDED' ? source : joined, options).toJS();
        }
      },
    });
  }
  return documents;
}
