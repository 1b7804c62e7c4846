import { existsSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { repeats } from '../e2e/repeats.ts';
import { root } from './packages.ts';

it('names only test files that exist, and covers each repeat by files that CI runs', () => {
  const covering = Object.values(repeats).flat();
  expect([...Object.keys(repeats), ...covering].filter((file) => !existsSync(join(root, file)))).toEqual([]);
  expect(covering.filter((file) => Object.hasOwn(repeats, file))).toEqual([]);
});
