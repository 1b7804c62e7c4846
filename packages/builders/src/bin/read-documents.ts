/** Objects from a YAML or JSON file, however it was saved. */
import { readFile } from 'node:fs/promises';
import { buffer } from 'node:stream/consumers';
import type * as Yaml from 'yaml';
import { DocumentError } from '../code/document-error.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { listItem } from '../kinds/list-item.ts';
import { decodeYamlText } from '../values/file-text.ts';
import { kubectlYaml } from '../values/kubectl-yaml.ts';
import { splitJsonStream } from './json-stream.ts';
import { parseDocuments } from './line-separators.ts';
import { indentQuotedLines } from './quoted-lines.ts';
import { takeRepeatedKeys, type YamlProblem, yamlProblem } from './yaml-problem.ts';

/**
 * Reads all objects of a YAML or JSON file, or of standard input for `-`, as kubectl does. Lists are flattened and empty documents
 * skipped.
 *
 * @param warn receives duplicate keys, which kubectl accepts silently. Without `warn` they are errors.
 * @throws DocumentError naming the file and line
 */
export async function readDocuments(file: string, warn?: (message: string) => void): Promise<KubeObject[]> {
  const yaml = await loadParser();
  const name = file === '-' ? 'standard input' : file;
  const options = { ...kubectlYaml, prettyErrors: false, logLevel: 'error' } as const;
  const whole = indentQuotedLines(yaml, textOf(await bytesOf(file), name));
  const values: unknown[] = [];
  let start = 0;
  for (const text of splitJsonStream(whole)) {
    const located = ({ offset, message }: YamlProblem): string =>
      `${name}:${whole.slice(0, start + offset).split('\n').length}: ${message}`;
    for (const document of parseDocuments(yaml, text, options)) {
      if (warn !== undefined) takeRepeatedKeys(document, text).map(located).forEach(warn);
      const problem = yamlProblem(yaml, document, text);
      if (problem !== undefined) throw new DocumentError(located(problem));
      values.push(valueOf(document, name));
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

async function bytesOf(file: string): Promise<Uint8Array> {
  try {
    return file === '-' ? await buffer(process.stdin) : await readFile(file);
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

function valueOf(document: Yaml.Document, name: string): unknown {
  try {
    return document.toJS();
  } catch (error) {
    throw new DocumentError(`${name}: ${(error as Error).message}`, { cause: error }); // too many aliases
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
