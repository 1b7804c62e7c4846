/** The Kubernetes objects in a YAML or JSON file. */
import { createReadStream } from 'node:fs';
import type * as Yaml from 'yaml';
import { DocumentError } from '../code/document-error.ts';
import { FileError } from '../files/file-error.ts';
import { readText } from '../files/file-text.ts';
import { parseYaml } from '../files/parse-yaml.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { listItem } from '../kinds/list-item.ts';

type Warn = (message: string) => void;

/**
 * Reads all objects of a YAML or JSON file, or of standard input for `-`, as kubectl does. Lists are flattened and empty documents
 * skipped.
 *
 * @param warn receives duplicate keys, which kubectl accepts silently. Without `warn` they are errors.
 * @param warnOfRounding receives the integers that exceed 2^53 and lose digits
 * @throws DocumentError naming the file and line
 */
export async function readDocuments(
  file: string,
  warn?: Warn,
  warnOfRounding: Warn | undefined = warn,
): Promise<KubeObject[]> {
  const name = file === '-' ? 'standard input' : file;
  const text = await readText(file === '-' ? process.stdin : createReadStream(file)).catch((error: unknown) => {
    throw documentError(error, name);
  });
  return parseDocuments(name, text, warn, warnOfRounding);
}

/** The same for the text of the file `name`. */
export async function parseDocuments(
  name: string,
  text: string,
  warn?: Warn,
  warnOfRounding: Warn | undefined = warn,
): Promise<KubeObject[]> {
  const yaml = await loadParser();
  const onDuplicateKey = (message: string, line: number): void => {
    if (warn === undefined) throw new FileError(message, line);
    warn(`${name}:${line}: ${message}`);
  };
  const onRoundedInteger = (message: string, line: number): void => warnOfRounding?.(`${name}:${line}: ${message}`);
  try {
    const values = [...parseYaml(yaml, text, { onDuplicateKey, onRoundedInteger })];
    return values.flatMap((value, index) => objectsOf(value, `${name}: document ${index + 1}`));
  } catch (error) {
    throw documentError(error, name);
  }
}

/** The package has no dependencies; who reads YAML brings the parser. */
async function loadParser(): Promise<typeof Yaml> {
  try {
    return await import('yaml');
  } catch (error) {
    throw new DocumentError("this command needs the package 'yaml': npm install --save-dev yaml", { cause: error });
  }
}

function documentError(error: unknown, name: string): DocumentError {
  return error instanceof DocumentError ? error : new DocumentError(problemOf(error, name), { cause: error });
}

function problemOf(error: unknown, name: string): string {
  if (error instanceof FileError) return error.of(name);
  const { code } = error as NodeJS.ErrnoException;
  if (code === 'ENOENT') return `${name} does not exist`;
  return code === 'EISDIR' ? `${name} is a directory; name the files in it` : `${name}: ${String(error)}`;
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
