/** A chain that an earlier release builds gives the same text, unless this one repairs a reference. */
import * as current from '@k8sop/builders';
import { seededRandom } from '@k8sop/runtime/internal';
import { referencesIn } from '../../../packages/builders/src/syntax/variable-references.ts';
import type { Model } from '../run-seeds.ts';
import { families, type Library, type Pick } from './steps.ts';

interface Chain {
  readonly family: keyof typeof families;
  /** The first chooses the start, and each other one a step with its arguments. */
  readonly seeds: readonly number[];
}

interface Variable {
  readonly name: string;
  readonly value?: string;
}

export function chainsModel(previous: Library): Model<Chain> {
  const outcomes: Record<string, number> = {};
  const count = (outcome: string): undefined => void (outcomes[outcome] = (outcomes[outcome] ?? 0) + 1);
  return {
    generate(seed) {
      const random = seededRandom(seed);
      const family = pickerOf(seed)(Object.keys(families)) as Chain['family'];
      random.next();
      const length = 2 + Math.floor(random.next() * 6);
      return { family, seeds: Array.from({ length }, () => Math.floor(random.next() * 2 ** 31)) };
    },
    smaller: (chain) => chain.seeds.slice(1).map((_, at) => ({ ...chain, seeds: chain.seeds.toSpliced(at + 1, 1) })),
    describe: ({ family, seeds: [first = 0, ...rest] }) => [
      String(pickerOf(first)<unknown>(families[family].starts)),
      ...rest.map((seed) => String(pickerOf(seed)<unknown>(families[family].steps))),
    ],
    async run(chain) {
      const [before, after] = [textOf(chain, previous), textOf(chain, current)];
      if (before instanceof Error) return count(after instanceof Error ? 'rejected by both' : 'builds only now');
      if (after === before) return count('the same');
      if (typeof after === 'string' && repairsReference(before, after)) return count('a reference is repaired');
      return { invariant: `builds-the-same ${chain.family}`, detail: `${before} became ${String(after)}` };
    },
    summary: () => ({ outcomes: { ...outcomes } }),
  };
}

function pickerOf(seed: number): Pick {
  const random = seededRandom(seed);
  return (values) => values[Math.floor(random.next() * values.length)] as (typeof values)[number];
}

function textOf({ family, seeds: [first = 0, ...rest] }: Chain, library: Library): string | Error {
  try {
    return JSON.stringify(families[family].build(library, pickerOf(first), rest.map(pickerOf)));
  } catch (error) {
    if (library.isBuilderError(error)) return error;
    throw error;
  }
}

/** Only the order of variables differs. A reference resolves that did not, and each that did still does. */
function repairsReference(before: string, after: string): boolean {
  const [old, repaired] = [withSortedVariables(before), withSortedVariables(after)];
  const isKept = old.resolved.every((reference) => repaired.resolved.includes(reference));
  return old.text === repaired.text && isKept && repaired.resolved.length > old.resolved.length;
}

function withSortedVariables(text: string): { readonly text: string; readonly resolved: readonly string[] } {
  const resolved: string[] = [];
  const sorted: unknown = JSON.parse(text, (key, member: unknown) => {
    if (key !== 'env') return member;
    const variables = member as readonly Variable[];
    for (const [index, { name, value = '' }] of variables.entries()) {
      const earlier = variables.slice(0, index).filter((one) => referencesIn(value).includes(one.name));
      resolved.push(...earlier.map((one) => `${name} uses ${one.name}`));
    }
    return variables.toSorted((a, b) => a.name.localeCompare(b.name));
  });
  return { text: JSON.stringify(sorted), resolved };
}
