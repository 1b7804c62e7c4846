import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { contextReference, contextReferencePath } from './context-reference.ts';

describe('the reference of ctx', () => {
  it('matches the sources (npm run fix writes it)', () => {
    expect(readFileSync(contextReferencePath, 'utf8')).toBe(contextReference());
  });

  it('explains each member', () => {
    expect(contextReference().match(/^\| `ctx\.[^|]*\| *\|.*$/gm)).toBe(null);
  });
});
