import { globSync, readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { expect, it } from 'vitest';
import { codesOf } from './error-reference.ts';
import { warningReference, warningReferencePath } from './warning-reference.ts';

const root = resolve(import.meta.dirname, '../..');
const read = (file: string): string => readFileSync(resolve(root, file), 'utf8');

it('the warning reference matches the sources (npm run fix writes it)', () => {
  expect(read(warningReferencePath)).toBe(warningReference());
});

it('lists no name that nothing reports', () => {
  const exclude = ['**/*.test.ts', '**/gen/**', '**/src/warnings/**'];
  const sources = globSync('packages/*/src/**/*.ts', { cwd: root, exclude }).map(read).join();
  const names = codesOf(read('packages/builders/src/warnings/warning-name.ts')).map(({ code }) => code);
  expect(names.filter((name) => !sources.includes(`'${name}'`))).toEqual([]);
});
