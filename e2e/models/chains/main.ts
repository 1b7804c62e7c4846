/**
 * Builds random chains of typed calls and edits with this checkout and with an earlier release, and compares the text.
 *
 *     npm run lab -- sim chains --previous CHECKOUT [--runs 100000] [--seed 1]
 */
import { resolve } from 'node:path';
import { pathToFileURL } from 'node:url';
import { runSeeds } from '../run-seeds.ts';
import { chainsModel } from './chains-model.ts';
import type { Library } from './steps.ts';

await runSeeds('chains', { previous: '', runs: 100_000 }, async ({ previous }) => {
  if (previous === '') throw new Error('name the checkout of an earlier release with --previous');
  const entry = pathToFileURL(resolve(previous, 'packages/builders/src/index.ts'));
  return chainsModel((await import(entry.href)) as Library);
});
