/**
 * Writes docs/reference/warnings.md from the comment beside each name.
 *
 *     node scripts/docs/warning-reference.ts --write
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import { failsNoTest } from '../../packages/builders/src/warnings/warn.ts';
import { codesOf } from './error-reference.ts';

const root = resolve(import.meta.dirname, '../..');
export const warningReferencePath: string = resolve(root, 'docs/reference/warnings.md');

const introduction = `# Warnings

<!-- npm run fix generates this page from the sources. -->

A warning names a likely mistake in your code, and changes nothing. It is a process warning, or a line of the operator's log or of a command. Its \`code\` is its
name up to the slash. k8sop reports each mistake for up to 10 objects.

In a new project, a warning fails \`npm test\`, unless its name is marked with ° below. Correct programs meet those cases too.
[Testing](../guide/testing.md#warnings) shows the setting, and how to switch one warning off in a test or in a pod.
`;

export function warningReference(): string {
  const source = readFileSync(resolve(root, 'packages/builders/src/warnings/warning-name.ts'), 'utf8');
  const [, ...groups] = source.split(/^ {2}\/\/ /m);
  return [introduction, ...groups.map(sectionOf)].join('\n');
}

/** `group` is a title, and the lines of its names. */
function sectionOf(group: string): string {
  const [title] = group.split('\n');
  const rows = codesOf(group).map(({ code, meaning }) => {
    const mark = failsNoTest.some((name) => name === code) ? '°' : '';
    return `| \`${code}\`${mark} | ${meaning} |\n`;
  });
  return `## ${title}\n\n| Name | Cause, and what to do |\n| --- | --- |\n${rows.join('')}`;
}

if (process.argv.includes('--write')) writeFileSync(warningReferencePath, warningReference());
