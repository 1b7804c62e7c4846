/** One version for all packages: where it is written, and how changesets become its section of CHANGELOG.md. */
import { globSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const manifests = ['package.json', 'packages/*/package.json', 'packages/k8sop/create/package.json'];
/** The files that name the packed file. */
const mentions = ['README.md', 'docs/**/*.md', 'packages/*/README.md', 'apps/*/package.json'];
const version = String.raw`\d+\.\d+\.\d+`;
const inManifest = new RegExp(`(?<=^ +"(?:version|k8sop)": ")${version}(?=")`, 'gm');
const inFileName = new RegExp(`(?<=k8sop[-a-z]*-)${version}(?=\\.tgz)`, 'g');

/** The changelog's heading for a changeset, by the changeset's highest level. */
const headings = { major: 'What you must do', minor: 'New', patch: 'Fixed' };

function places(root: string): { file: string; text: string; pattern: RegExp }[] {
  const found = (globs: string[], pattern: RegExp) =>
    globSync(globs, { cwd: root }).map((file) => ({ file, text: readFileSync(join(root, file), 'utf8'), pattern }));
  return [...found(manifests, inManifest), ...found(mentions, inFileName)];
}

/** The files that name another version than `wanted`. */
export function filesWithOtherVersion(root: string, wanted: string): string[] {
  return places(root)
    .filter(({ text, pattern }) => text.match(pattern)?.some((found) => found !== wanted))
    .map(({ file }) => file);
}

export function pendingChangesets(root: string): string[] {
  return globSync('.changeset/*.md', { cwd: root }).sort();
}

/** Writes `next` everywhere, and moves the changesets into a new section at the top of CHANGELOG.md. */
export function setVersion(root: string, next: string): void {
  if (!new RegExp(`^${version}$`).test(next)) throw new Error(`--version ${next} must look like 1.2.3`);
  const changelog = readFileSync(join(root, 'CHANGELOG.md'), 'utf8');
  if (changelog.includes(`\n## ${next}\n`)) throw new Error(`CHANGELOG.md already has ${next}`);
  const changesets = pendingChangesets(root).map((file) => {
    const [, head = '', body = ''] = /^---\n([^]*?)---\n([^]*)$/.exec(readFileSync(join(root, file), 'utf8')) ?? [];
    const level = Object.keys(headings).find((name) => new RegExp(`: ['"]?${name}`).test(head));
    if (level === undefined) throw new Error(`${file} has no level; write it with npx changeset`);
    return { file, level, item: `- ${body.trim().replaceAll(/\n(?=.)/g, '\n  ')}\n` };
  });
  const sections = Object.entries(headings).map(([level, heading]) => {
    const items = changesets.filter((one) => one.level === level).map(({ item }) => item);
    return items.length === 0 ? '' : `\n### ${heading}\n\n${items.join('')}`;
  });
  writeFileSync(
    join(root, 'CHANGELOG.md'),
    changelog.replace(/\n(?=## )/, () => `\n## ${next}\n${sections.join('')}\n`),
  );
  for (const { file, text, pattern } of places(root)) writeFileSync(join(root, file), text.replaceAll(pattern, next));
  for (const { file } of changesets) rmSync(join(root, file));
}
