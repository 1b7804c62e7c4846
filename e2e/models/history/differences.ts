/** Compares two stored objects, apart from their identity and their allocated values. Pure. */
import { isDeepStrictEqual } from 'node:util';
import type { Thing } from '../../../packages/tools/apiserver/test/harness/api-client.ts';

/** A hash of the child's name, and two annotations that count the changes of a pod template. */
const ignoredKeys = [
  'k8sop.dev/child',
  'deployment.kubernetes.io/revision',
  'deprecated.daemonset.template.generation',
];

/** One line for each field in which `actual` differs from `expected`. */
export function differences(actual: Thing, expected: Thing): readonly string[] {
  return compare(comparable(actual), comparable(expected), []);
}

function comparable({ metadata, ...content }: Thing): unknown {
  const { name, uid, labels = {}, annotations = {} } = metadata;
  const text = JSON.stringify({ ...content, status: undefined, metadata: { labels, annotations } });
  return JSON.parse(text.replaceAll(name, 'NAME').replaceAll(uid, 'UID'), (key, value: unknown) => {
    if (ignoredKeys.includes(key)) return undefined;
    const isAddress = typeof value === 'string' && /^10(\.\d+){3}$/.test(value);
    return isAddress || /nodePort$/i.test(key) ? 'allocated' : value;
  });
}

function compare(actual: unknown, expected: unknown, path: readonly string[]): readonly string[] {
  if (isDeepStrictEqual(actual, expected)) return [];
  if (!isNested(actual) || !isNested(expected))
    return [`${path.join('.')} is ${show(actual)} instead of ${show(expected)}`];
  const keys = Object.keys({ ...actual, ...expected }).toSorted();
  return keys.flatMap((key) => compare(actual[key], expected[key], [...path, key]));
}

function isNested(value: unknown): value is Readonly<Record<string, unknown>> {
  return typeof value === 'object' && value !== null;
}

/** With sorted keys, because the two servers order them differently. */
function show(value: unknown): string {
  const sorted = (_: string, part: unknown): unknown =>
    isNested(part) && !Array.isArray(part)
      ? Object.fromEntries(Object.entries(part).toSorted(([a], [b]) => (a < b ? -1 : 1)))
      : part;
  return JSON.stringify(value, sorted) ?? 'absent';
}
