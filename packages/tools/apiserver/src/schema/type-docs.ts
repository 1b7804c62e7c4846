/**
 * The descriptions of Kubernetes' types and their fields. They come from `@kubernetes/client-node`, which carries them
 * beside its models; where that package is not installed, there are none.
 */
import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { packageFolder } from '@k8sop/builders/internal/files';

export interface TypeDocs {
  readonly text: string;
  readonly fields: ReadonlyMap<string, string>;
}

interface Models {
  readonly folder: string;
  readonly names: ReadonlySet<string>;
}

let found: Models | undefined;
const known = new Map<string, TypeDocs | undefined>();

/** The docs of a bundled definition, such as `core.PodSpec`. */
export function typeDocs(definition: string): TypeDocs | undefined {
  if (!known.has(definition)) known.set(definition, readDocs(definition));
  return known.get(definition);
}

export function hasTypeDocs(): boolean {
  return models().names.size > 0;
}

function models(): Models {
  return (found ??= findModels());
}

function findModels(): Models {
  try {
    const folder = join(packageFolder('@kubernetes/client-node', fileURLToPath(import.meta.url)), 'dist/gen/models');
    return { folder, names: new Set(readdirSync(folder)) };
  } catch {
    return { folder: '', names: new Set() };
  }
}

const typeText = /^\/\*\*\n\* (.*)\n\*\/\nexport declare class/m;
const fieldText = /^ {4}\/\*\*\n {4}\* (.*)\n {4}\*\/\n {4}'([^']+)'/gm;

function readDocs(definition: string): TypeDocs | undefined {
  const { folder, names } = models();
  const file = fileNames(definition).find((name) => names.has(name));
  if (file === undefined) return undefined;
  const text = readFileSync(join(folder, file), 'utf8');
  const fields = [...text.matchAll(fieldText)].map(
    ([, words = '', name = '']) => [fieldName(name), plain(words)] as const,
  );
  return { text: plain(typeText.exec(text)?.[1] ?? ''), fields: new Map(fields) };
}

/** `core.Event` is CoreV1Event, because there is another one; `autoscaling/v2.MetricSpec` is V2MetricSpec. */
function fileNames(definition: string): readonly string[] {
  const dot = definition.lastIndexOf('.');
  const [group = '', version = 'v1'] = definition.slice(0, dot).split('/');
  const name = `${capital(version)}${definition.slice(dot + 1)}.d.ts`;
  return [`${capital(group)}${name}`, name];
}

function capital(word: string): string {
  return word.slice(0, 1).toUpperCase() + word.slice(1);
}

/** Names that JavaScript reserves begin with `_`; `x-kubernetes-…` has lost its hyphens. */
function fieldName(name: string): string {
  return name.startsWith('x_') ? name.replaceAll('_', '-') : name.replace(/^_/, '');
}

/** Quotes are escaped there, and two spaces mark the end of a paragraph. */
function plain(words: string): string {
  return words.replaceAll(/\\(.)/g, '$1').replaceAll('  ', '\n\n');
}
