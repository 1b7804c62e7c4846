/** Objects from a YAML or JSON file, however it was saved. */
import { createReadStream } from 'node:fs';
import type * as Yaml from 'yaml';
import { DocumentError } from '../code/document-error.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { listItem } from '../kinds/list-item.ts';
import { decodeYamlText } from '../values/file-text.ts';
import { kubectlYaml } from '../values/kubectl-yaml.ts';
import { expandAliases } from './expand-aliases.ts';
import { splitJsonStream } from './json-stream.ts';
import { parseDocuments } from './line-separators.ts';
import { duplicateKeys, roundedIntegers } from './lost-values.ts';
import { indentQuotedLines } from './quoted-lines.ts';
import { isStackOverflow, nestedTooDeeply, type YamlProblem, yamlProblem } from './yaml-problem.ts';

/**
 * Reads all objects of a YAML or JSON file, or of standard input for `-`, as kubectl does. Lists are flattened and empty documents
 * skipped.
 *
 * @param warn receives duplicate keys, which kubectl accepts silently. Without `warn` they are errors.
 * @param warnOfRounding receives the integers that exceed 2^53 and lose digits
 * @param maxMebibytes a larger file is rejected before it is parsed
 * @throws DocumentError naming the file and line
 */
export async function readDocuments(
  file: string,
  warn?: (message: string) => void,
  warnOfRounding: ((message: string) => void) | undefined = warn,
  maxMebibytes: number = Infinity,
): Promise<KubeObject[]> {
  const yaml = await loadParser();
  const name = file === '-' ? 'standard input' : file;
  const options = { ...kubectlYaml, prettyErrors: false, logLevel: 'error', uniqueKeys: false } as const;
  const maxBytes = maxMebibytes * 2 ** 20;
  const bytes = await bytesOf(file, maxBytes);
  if (bytes.length > maxBytes)
    throw new DocumentError(`${name} is larger than the limit of ${maxMebibytes} MiB; split it into smaller files`);
  const whole = indentQuotedLines(yaml, textOf(bytes, name));
  const lines = linesOf(yaml, whole);
  const values: unknown[] = [];
  let start = 0;
  const located = ({ offset, message }: YamlProblem): string =>
    `${name}:${lines.linePos(start + offset).line}: ${message}`;
  const reject = (problem: YamlProblem | undefined): void => {
    if (problem !== undefined) throw new DocumentError(located(problem));
  };
  for (const text of splitJsonStream(whole)) {
    for (const document of parsing(name, () => parseDocuments(yaml, text, options))) {
      reject(yamlProblem(yaml, document, text));
      const duplicates = duplicateKeys(yaml, document);
      if (warn === undefined) reject(duplicates[0]);
      for (const duplicate of duplicates) warn?.(located(duplicate));
      for (const rounded of roundedIntegers(yaml, document)) warnOfRounding?.(located(rounded));
      reject(expandAliases(yaml, document));
      values.push(parsing(name, () => document.toJS()));
    }
    start += text.length;
  }
  return values.flatMap((value, index) => objectsOf(value, `${name}: document ${index + 1}`));
}

/** The package has no dependencies; who reads YAML brings the parser. */
async function loadParser(): Promise<typeof Yaml> {
  try {
    return await import('yaml');
  } catch (error) {
    throw new DocumentError("this command needs the package 'yaml': npm install --save-dev yaml", { cause: error });
  }
}

/** Stops reading as soon as it has more than `maxBytes`. */
async function bytesOf(file: string, maxBytes: number): Promise<Uint8Array> {
  const input: AsyncIterable<Buffer> = file === '-' ? process.stdin : createReadStream(file);
  const chunks: Buffer[] = [];
  let size = 0;
  try {
    for await (const chunk of input) {
      chunks.push(chunk);
      size += chunk.length;
      if (size > maxBytes) break;
    }
    return Buffer.concat(chunks);
  } catch (error) {
    const code = error instanceof Error && 'code' in error ? error.code : undefined;
    if (code === 'ENOENT') throw new DocumentError(`${file} does not exist`, { cause: error });
    if (code === 'EISDIR') throw new DocumentError(`${file} is a directory; name the files in it`, { cause: error });
    throw new DocumentError(`${file}: ${String(error)}`, { cause: error });
  }
}

function textOf(bytes: Uint8Array, name: string): string {
  try {
    return decodeYamlText(bytes);
  } catch (error) {
    throw new DocumentError(`${name} ${(error as Error).message}`, { cause: error });
  }
}

function linesOf({ LineCounter }: typeof Yaml, text: string): Yaml.LineCounter {
  const lines = new LineCounter();
  lines.addNewLine(0);
  for (const { index } of text.matchAll(/\n/g)) lines.addNewLine(index + 1);
  return lines;
}

/** The parser throws some problems instead of listing them, such as `<<` with a string. */
function parsing<T>(name: string, step: () => T): T {
  try {
    return step();
  } catch (error) {
    const reason = isStackOverflow(error) ? nestedTooDeeply : (error as Error).message;
    throw new DocumentError(`${name}: ${reason}`, { cause: error });
  }
}

function objectsOf(value: unknown, place: string): KubeObject[] {
  if (value === null || value === undefined) return [];
  const { apiVersion, kind, metadata, items } = value as Partial<KubeObject> & {
    readonly items?: readonly unknown[] | null;
  };
  if (typeof kind === 'string' && kind.endsWith('List') && (Array.isArray(items) || items === null)) {
    return (items ?? []).flatMap((item, index) =>
      objectsOf(listItem({ apiVersion, kind }, item), `${place} items[${index}]`),
    );
  }
  if (typeof apiVersion !== 'string' || typeof kind !== 'string' || typeof metadata !== 'object' || metadata === null) {
    const hint = 'for a chart or a kustomization, import what helm template or kubectl kustomize prints';
    throw new DocumentError(`${place} is not a Kubernetes object: it needs apiVersion, kind and metadata; ${hint}`);
  }
  return [value as KubeObject];
}
