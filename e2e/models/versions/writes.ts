/** Seeded writes to a Site. A write is data that fits any state of the object, so that a history stays valid while it is shrunk. */
import type { Random } from '@k8sop/runtime';
import type { Writer } from './reference.ts';
import { type Deployment, pick, usableVersions } from './releases.ts';
import {
  ancestorsOf,
  canExpress,
  childrenOf,
  type Fields,
  isBelow,
  isCollection,
  requiredFieldOf,
  type Value,
  where,
} from './site-fields.ts';

export interface Write extends Writer {
  /** The first write of a history creates the object, whatever its verb. */
  readonly verb: 'apply' | 'patch' | 'update';
  /** For an apply, the manifest. Otherwise edits: null removes a field, and `first` moves an item to the front. */
  readonly fields: Readonly<Record<string, Value | null>>;
}

const [texts, flags, numbers] = [
  ['a', 'b'],
  [true, false],
  [1, 2],
] as const;
const each = (parent: string, items: readonly string[], fields: Record<string, readonly Value[]>) =>
  items.flatMap((item) =>
    Object.entries(fields).map(([name, values]) => [`${parent}/${item}${name}`, values] as const),
  );

const choices: ReadonlyMap<string, readonly Value[]> = new Map([
  ...each('spec', ['host', 'note', 'legacy', 'tier', 'region', 'backup', 'tls/secret'], { '': texts }),
  ...each('spec', ['debug', 'public', 'cdn', 'tls/strict'], { '': flags }),
  ...each('spec', ['retries'], { '': numbers }),
  ...each('spec', ['keepDays'], { '': [7, 90, 90] }),
  ...each('spec/ports', ['web', 'grpc', 'admin'], { '/port': numbers, '/protocol': texts, '/mesh': flags }),
  ...each('spec/rules', ['shop', 'news', 'help'], { '/port': numbers, '/login': flags }),
  ...each('spec/env', ['HOME', 'LANG'], { '/value': texts, '/masked': flags }),
  ...each('spec/zones', ['west', 'east', 'north'], { '': [true], '/weight': numbers }),
  ...each('status', ['phase', 'url', 'edge'], { '': texts }),
  ...each('status', ['ready'], { '': flags }),
  ...each('status/checks', ['dns', 'grpc', 'http'], { '/passed': flags, '/reason': texts }),
]);

/** Each history concentrates on a few fields, so that its writes meet. */
export function topicsOf(random: Random): (path: string) => boolean {
  const groups = ['spec/tls', 'spec/ports', 'spec/rules', 'spec/env', 'spec/zones'];
  const chosen = [pick(groups, random), pick([...groups, '', '', ''], random)];
  return (path) => groups.every((group) => chosen.includes(group) || !isBelow(path, group));
}

export function nextWrite(
  earlier: readonly Write[],
  deployment: Deployment,
  isTopic: (path: string) => boolean,
  random: Random,
): Write {
  const { crd } = deployment;
  const part = earlier.length > 0 && random.next() < 0.25 ? 'status' : 'spec';
  const verb = pick(['apply', 'apply', 'apply', 'patch', 'update'] as const, random);
  const manager = verb === 'apply' ? pick(['git', 'team'], random) : 'editor';
  const last = earlier.findLast((write) => write.manager === manager && write.part === part);
  const usable = usableVersions(deployment);
  const keepsVersion = verb === 'apply' && last !== undefined && usable.includes(last.version) && random.next() < 0.7;
  const version = keepsVersion ? last.version : pick(usable, random);
  const fits = (path: string, value: Value | null): boolean =>
    canExpress(version, crd, path) && (path !== 'spec/keepDays' || Number(value) <= crd.maxKeepDays);
  const paths = [...choices.keys()].filter((path) => isBelow(path, part) && isTopic(path) && fits(path, 0));
  const some = (share: number, change: (path: string) => readonly [string, Value | null]) =>
    paths
      .filter(() => random.next() < share)
      .map((path) => ({ edit: change(path), order: random.next() }))
      .sort((a, b) => a.order - b.order)
      .map(({ edit }) => edit);
  const set = (path: string) => [path, pick(choices.get(path) ?? [], random)] as const;
  const edit = (path: string) => {
    const parent = ancestorsOf(path).at(-1) as string;
    const removed = parent === part ? path : pick([path, parent], random);
    const moved = isBelow(parent, 'spec/rules') ? ([parent, 'first'] as const) : set(path);
    return pick([set(path), set(path), moved, [removed, null] as const], random);
  };
  const kept = Object.entries(last?.fields ?? {}).filter(() => random.next() < 0.7);
  const isFirst = last === undefined || earlier.length === 0;
  const edits =
    verb === 'apply' ? [...kept, ...some(isFirst ? 0.5 : 0.15, set)] : some(0.4, earlier.length === 0 ? set : edit);
  const metadata =
    verb === 'apply' && part === 'spec'
      ? pick([undefined, undefined, 'labels', 'annotations'] as const, random)
      : undefined;
  const fields = Object.fromEntries(edits.filter(([path, value]) => fits(path, value)));
  return { verb, manager, version, part, fields, ...(metadata && { metadata }) };
}

/** `fields` after the edits of `write`, with all required fields and without empty lists or maps. */
export function edited(fields: Fields, { fields: edits, part }: Write): Fields {
  let result = new Map(fields).set(part, true);
  for (const [path, value] of Object.entries(edits)) {
    if (value === null) result = where(result, (other) => other !== path && !isBelow(other, path));
    else if (value === 'first') result = new Map([...where(result, (other) => other === path), ...result]);
    else for (const other of [...ancestorsOf(path), path]) result.set(other, other === path ? value : true);
  }
  for (const path of result.keys()) {
    const required = `${path}/${requiredFieldOf(path)}`;
    const [value] = choices.get(required) ?? [];
    if (value !== undefined && !result.has(required)) result.set(required, value);
  }
  if (part === 'status' && !result.has('status/phase')) result.set('status/phase', 'a');
  return where(result, (path) => !isCollection(path) || childrenOf(result, path).length > 0);
}
