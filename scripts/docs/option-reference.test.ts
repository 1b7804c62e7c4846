import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { optionReference, optionReferencePath, optionsOf } from './option-reference.ts';

describe('the option reference', () => {
  it('matches the sources (npm run fix writes it)', () => {
    expect(readFileSync(optionReferencePath, 'utf8')).toBe(optionReference());
  });

  it('describes each option', () => {
    expect(optionReference().match(/^.*\| *\|$/gm)).toBe(null);
    expect(optionReference().match(/^### .*\n\n(#|\*\*Default)/gm)).toBe(null);
  });

  it('reads the calls of a class that return it, with their defaults and remarks', () => {
    const source = `class A {
      /**
       * How
       * long.
       *
       * Its danger.
       * @default '5m'
       * @example
       * a.wait('1m');
       * @remarks
       * A rare case.
       */
      wait(...longs: string[]): this {}
      /** Ends it. */
      run(): void {}
    }`;
    expect(optionsOf(source, 'A')).toEqual([
      {
        name: '.wait(...longs)',
        isCall: true,
        standard: "'5m'",
        meaning: ['How long.', 'Its danger.', 'A rare case.'],
      },
    ]);
  });
});
