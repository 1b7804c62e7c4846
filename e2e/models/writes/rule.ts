/** The rule of writes (invariant `plain-write`), judged for one write and its plain twin. Pure, and shares no code with the runtime. */
import { isDeepStrictEqual } from 'node:util';
import type { Violation } from '../run-seeds.ts';

export interface Write {
  /** The content before the write, each content that a watch has shown since, and the content afterwards. */
  readonly before: unknown;
  readonly watched: readonly unknown[];
  readonly after: unknown;
  readonly error: Error | undefined;
}

const json = JSON.stringify;
const failed = (invariant: string, detail: string): Violation => ({ invariant, detail });

export function oneWrite({ before, watched, after, error }: Write): Violation | undefined {
  const mixed = watched.find((one) => !isDeepStrictEqual(one, before) && !isDeepStrictEqual(one, after));
  if (mixed !== undefined) return failed('one-write', `a watch showed ${json(mixed)} before ${json(after)}`);
  if (error === undefined || isDeepStrictEqual(before, after)) return undefined;
  return failed('one-write', `the write changed the object, and failed: ${error.message}`);
}

/** Invariant `status-only`. Both arguments are the object without its status. */
export function statusOnly(before: unknown, after: unknown): Violation | undefined {
  if (isDeepStrictEqual(before, after)) return undefined;
  return failed('status-only', `a write of the status changed ${json(before)} to ${json(after)}`);
}

/** The plain write has succeeded, and left `twin`. */
export function sameAsPlain({ after, error }: Write, twin: unknown): Violation | undefined {
  if (error !== undefined) return failed('same-as-plain', `only k8sop failed: ${error.message}`);
  return isDeepStrictEqual(after, twin) ? undefined : failed('same-as-plain', `${json(after)} is not ${json(twin)}`);
}

/** A repair has written `manifest`. `owned`: the `managedFields` of other managers before it. */
export function repaired({ before, after }: Write, manifest: object, owned: string): Violation | undefined {
  const lost = wordsOf(before, 'theirs').find((word) => !wordsOf(after, 'theirs').includes(word));
  if (lost !== undefined) return failed('keeps-others', `the repair removed ${lost} from ${json(before)}`);
  if (!holds(after, manifest)) return failed('repair', `${json(after)} lacks a value of the manifest`);
  const [stored, wanted] = [after, manifest].map((one) => wordsOf(one, 'ours').filter((word) => !owned.includes(word)));
  return isDeepStrictEqual(stored, wanted) ? undefined : failed('repair', `${json(after)} keeps a dropped value`);
}

/** `content` without the variables, volumes and ports that have the name of one in `manifest`. Only those can be alternatives to it. */
export function withoutNamesakes(content: unknown, manifest: object): unknown {
  const ours = new Set<string>();
  const isNamedList = (field: string, value: unknown): value is readonly { readonly name?: string }[] =>
    ['env', 'volumes', 'ports'].includes(field) && Array.isArray(value);
  JSON.parse(json(manifest), (field, value: unknown) => {
    if (isNamedList(field, value)) for (const { name } of value) ours.add(`${field} ${name}`);
    return value;
  });
  return JSON.parse(json(content), (field, value: unknown) =>
    isNamedList(field, value) ? value.filter(({ name }) => !ours.has(`${field} ${name}`)) : value,
  );
}

/** Both writes have failed. `blamed`: the other managers, if the manifest is valid for a new object. */
export function explained(
  error: Error,
  fields: readonly string[],
  blamed: readonly string[] | undefined,
): Violation | undefined {
  const isNamed = (name: string): boolean => error.message.includes(name);
  if (!fields.some(isNamed)) return failed('explained', `the error lacks ${fields.join()}: ${error.message}`);
  if (blamed === undefined || blamed.some((manager) => isNamed(`"${manager}"`))) return undefined;
  return failed(
    'explained',
    `a valid manifest failed, and the error names none of [${blamed.join()}]: ${error.message}`,
  );
}

function wordsOf(content: unknown, whose: 'ours' | 'theirs'): readonly string[] {
  return (json(content ?? {}).match(new RegExp(`${whose}[\\w-]*`, 'g')) ?? []).toSorted();
}

/** Built-in kinds store no empty map or list, and another manager may have filled a `null`. */
function holds(stored: unknown, wanted: unknown): boolean {
  if (wanted === null) return stored === null || json(stored ?? '').includes('theirs');
  if (Array.isArray(wanted))
    return wanted.every((item) => Array.isArray(stored) && stored.some((one) => holds(one, item)));
  if (typeof wanted !== 'object') return stored === wanted;
  const fields = (stored ?? {}) as Readonly<Record<string, unknown>>;
  return stored !== null && Object.entries(wanted).every(([name, value]) => holds(fields[name], value));
}
