import { globSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { documentedMarks, markPattern } from './documented-marks.ts';

const root = join(import.meta.dirname, '../..');
/** The bare prefix, and the keys that exist only in a plan's copy of the cluster. */
const inNoCluster = ['k8sop.dev/', 'k8sop.dev/next-edit', 'k8sop.dev/omitted-data'];

// Invariant `authors-consent`.
it('the table of marks has each key in the sources, and no other', () => {
  const files = globSync('packages/{*,internal/*,tools/*}/src/**/*.ts', { cwd: root });
  const sources = files
    .filter((file) => !file.endsWith('.test.ts'))
    .map((file) => readFileSync(join(root, file), 'utf8'));
  const code = sources.join('\n').replaceAll(/^\s*(\/\*\*|\*|\/\/).*$/gm, '');
  const marks = [...new Set(code.match(markPattern))].filter((mark) => !inNoCluster.includes(mark));
  expect(documentedMarks()).toEqual(marks.sort());
});
