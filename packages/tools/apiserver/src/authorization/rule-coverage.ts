/** Whether one set of rules covers another, which decides who may grant a role. */
import type { PolicyRule } from './policy-rule.ts';
import { urlCovers } from './policy-rule.ts';

const none: readonly string[] = [];

/** More than any hand-written role needs. A rule expands to the product of its lists, which may be long. */
const maxPieces = 10_000;

/** The permissions of `requested` that `held` doesn't cover, as rules with one verb and one resource or URL each. */
export function uncovered(held: readonly PolicyRule[], requested: readonly PolicyRule[]): readonly PolicyRule[] {
  const isHeld = (rule: PolicyRule): boolean => held.some((one) => covers(one, rule));
  const missing: PolicyRule[] = [];
  for (const rule of requested) {
    if (isHeld(rule)) continue;
    for (const piece of pieces(rule)) {
      if (!isHeld(piece) && missing.push(piece) === maxPieces) return missing;
    }
  }
  return missing;
}

function* pieces({ verbs, apiGroups, resources, resourceNames, nonResourceURLs }: PolicyRule): Generator<PolicyRule> {
  const names = resourceNames.length === 0 ? [none] : resourceNames.map((name) => [name]);
  for (const group of apiGroups) {
    for (const resource of resources) {
      for (const verb of verbs) {
        for (const name of names) {
          const piece = { verbs: [verb], apiGroups: [group], resources: [resource], resourceNames: name };
          yield { ...piece, nonResourceURLs: none };
        }
      }
    }
  }
  for (const url of nonResourceURLs) {
    for (const verb of verbs) {
      yield { verbs: [verb], apiGroups: none, resources: none, resourceNames: none, nonResourceURLs: [url] };
    }
  }
}

function covers(rule: PolicyRule, piece: PolicyRule): boolean {
  const all = (held: readonly string[], requested: readonly string[]): boolean =>
    held.includes('*') || requested.every((one) => held.includes(one));
  return (
    all(rule.verbs, piece.verbs) &&
    all(rule.apiGroups, piece.apiGroups) &&
    piece.resources.every((resource) => coversResource(rule.resources, resource)) &&
    piece.nonResourceURLs.every((url) => rule.nonResourceURLs.some((pattern) => urlCovers(pattern, url))) &&
    (rule.resourceNames.length === 0 ||
      (piece.resourceNames.length > 0 && piece.resourceNames.every((name) => rule.resourceNames.includes(name))))
  );
}

function coversResource(held: readonly string[], resource: string): boolean {
  if (held.includes('*') || held.includes(resource)) return true;
  const slash = resource.indexOf('/');
  return slash !== -1 && held.includes(`*${resource.slice(slash)}`);
}

/** One line per resource or URL, with all its verbs. */
export function describeRules(rules: readonly PolicyRule[]): string {
  const byTarget = new Map<string, string[]>();
  for (const rule of rules) {
    const parts = [
      part('APIGroups', rule.apiGroups),
      part('Resources', rule.resources),
      part('NonResourceURLs', rule.nonResourceURLs),
      part('ResourceNames', rule.resourceNames),
    ].filter((text) => text !== '');
    const target = parts.join(', ');
    const isSimple = rule.nonResourceURLs.length === 0;
    const key = isSimple ? target : `${target}, ${rule.verbs.join(' ')}`; // only verbs on resources are merged
    const verbs = byTarget.get(key) ?? [];
    if (verbs.length === 0) verbs.push(target);
    verbs.push(...rule.verbs);
    byTarget.set(key, verbs);
  }
  const lines = [...byTarget.values()].map(([target = '', ...verbs]) => `{${target}, ${part('Verbs', verbs)}}`);
  return [...new Set(lines)].toSorted().join('\n');
}

function part(name: string, values: readonly string[]): string {
  return values.length === 0 ? '' : `${name}:[${values.map((value) => JSON.stringify(value)).join(' ')}]`;
}
