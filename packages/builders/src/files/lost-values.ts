/** Finds the values of a YAML document that reading it loses: those of duplicate and merged keys, and the last digits of large integers. */
import type * as Yaml from 'yaml';
import { sameJson } from '../syntax/same-json.ts';
import type { YamlLibrary } from './yaml-library.ts';
import { problemAt, type YamlProblem } from './yaml-problem.ts';

/** The parser's own check compares each key with all others. */
export function duplicateKeys({ isScalar, visit }: YamlLibrary, document: Yaml.Document): YamlProblem[] {
  const found: YamlProblem[] = [];
  visit(document, {
    Map(_, { items }) {
      const seen = new Set<unknown>();
      for (const { key } of items) {
        if (!isScalar(key) || key.value === '<<') continue;
        if (seen.has(key.value))
          found.push(problemAt(key, `${key.source} is a duplicate key; kubectl uses the last value`));
        seen.add(key.value);
      }
    },
  });
  return found;
}

/**
 * The first key that a later `<<` of its map sets to another value. kubectl lets the merge win, and the parser the key. Expand the
 * aliases first.
 */
export function keyBeforeMerge(yaml: YamlLibrary, document: Yaml.Document): YamlProblem | undefined {
  let found: YamlProblem | undefined;
  yaml.visit(document, {
    Map(_, { items }) {
      const lastMerge = items.findLastIndex((pair) => isMerge(yaml, pair));
      if (lastMerge < 1) return;
      const earlier = new Map<string, unknown>();
      for (const pair of items.slice(0, lastMerge + 1)) {
        for (const [key, value] of entriesOf(yaml, document, pair)) {
          if (isMerge(yaml, pair) && earlier.has(key) && !sameJson(earlier.get(key), value))
            found ??= problemAt(
              pair.key as Yaml.Node,
              'this << sets a key that the lines above it have set, and YAML readers disagree on which value wins; write one << at the top of its map, such as <<: [*a, *b]',
            );
          earlier.set(key, value);
        }
      }
    },
  });
  return found;
}

function isMerge({ isScalar }: YamlLibrary, { key }: Yaml.Pair): boolean {
  return isScalar(key) && key.type === 'PLAIN' && key.source === '<<';
}

/** The keys and values that one pair sets. */
function entriesOf(yaml: YamlLibrary, document: Yaml.Document, pair: Yaml.Pair): [string, unknown][] {
  const map = new yaml.YAMLMap(document.schema);
  map.items = [pair];
  return Object.entries(map.toJS(document) as object);
}

/** The integers that JavaScript prints with other digits. */
export function roundedIntegers(
  { isPair, isScalar, isCollection }: YamlLibrary,
  document: Yaml.Document,
): YamlProblem[] {
  const search = (node: unknown, path: string): YamlProblem[] => {
    if (isPair(node)) {
      const name = isScalar(node.key) ? node.key.source : node.key;
      return search(node.value, `${path}.${String(name)}`);
    }
    if (isCollection(node))
      return node.items.flatMap((item, index) => search(item, isPair(item) ? path : `${path}[${index}]`));
    if (!isScalar(node) || typeof node.value !== 'number' || !isRounded(node.value, node.source ?? '')) return [];
    const change = `${path.replace(/^\./, '')}: ${node.source} exceeds 2^53 and is rounded to ${node.value}`;
    return [problemAt(node, `${change}; write a smaller number, or a string if the field accepts one`)];
  };
  return search(document.contents, '');
}

function isRounded(value: number, source: string): boolean {
  if (Number.isSafeInteger(value)) return false;
  const digits = source.replaceAll(/^[-+]|_/g, '').replace(/^0(?=[0-7]+$)/, '0o');
  const isInteger = /^(\d+|0[xob][\da-f]+)$/i.test(digits);
  return isInteger && String(BigInt(digits)) !== String(Math.abs(value));
}
