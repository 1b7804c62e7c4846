import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { builderReference, builderReferencePath } from './builder-reference.ts';

describe('the builder reference', () => {
  const page = builderReference();

  it('is up to date (npm run fix writes it)', () => {
    expect(readFileSync(builderReferencePath, 'utf8')).toBe(page);
  });

  it('describes every method', () => {
    expect(page.match(/^\| `(?!new ).*` \| +\|.*$/gm)).toBe(null);
  });

  it('lists constructors, static methods, methods with their defaults, and no internals', () => {
    expect(page).toContain('| `new Container(name, image)` |');
    expect(page).toContain('| `Probe.http(path, port, options?)` |');
    expect(page).toMatch(/^\| `\.backoffLimit\(\w+\)` \| .+ \| 6 \|$/m);
    expect(page).not.toContain('.withSpec(');
  });
});
