import { readFileSync } from 'node:fs';
import { describe, expect, it } from 'vitest';
import { commandReference, commandReferencePath } from './command-reference.ts';

describe('the reference of the commands', () => {
  const reference = commandReference();

  it('matches the sources (npm run fix writes it)', () => {
    expect(readFileSync(commandReferencePath, 'utf8')).toBe(reference);
  });

  it('has a section for each command that k8sop --help lists', () => {
    const [, overview = ''] = reference.split('\n## ');
    const listed = [...overview.matchAll(/^ {2}([\w-]+) /gm)].map(([, name = '']) =>
      name.replace(/^(?!k8sop)/, 'k8sop '),
    );
    const sections = [...reference.matchAll(/^## `(.*)`$/gm)].map(([, name]) => name);
    expect(sections).toEqual(['k8sop', ...listed.sort()]);
  });
});
