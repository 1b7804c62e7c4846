/** `changeset version` with a version that the caller chooses, and the names of the packed files in the manual. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { applyReleasePlan } from '@changesets/apply-release-plan';
import { assembleReleasePlan } from '@changesets/assemble-release-plan';
import { readConfig } from '@changesets/config';
import { readChangesets } from '@changesets/read';
import { getPackages } from '@manypkg/get-packages';

type Changeset = Awaited<ReturnType<typeof readChangesets>>[number];

/** The files that name a packed file. */
const mentions = ['README.md', 'docs/**/*.md', 'packages/*/README.md', 'apps/*/package.json'];
const version = String.raw`\d+\.\d+\.\d+`;
const inFileName = new RegExp(`(?<=k8sop[-a-z]*-)${version}(?=\\.tgz)`, 'g');

/** The files that name a packed file of another version than `wanted`. */
export function filesWithOtherVersion(root: string, wanted: string): string[] {
  return globSync(mentions, { cwd: root }).filter((file) =>
    readFileSync(join(root, file), 'utf8')
      .match(inFileName)
      ?.some((found) => found !== wanted),
  );
}

export function pendingChangesets(root: string): string[] {
  return globSync('.changeset/*.md', { cwd: root }).sort();
}

/** Writes `next` everywhere, and moves the changesets into the changelogs. After `changeset version`, only the file names are left to do. */
export async function setVersion(root: string, next: string): Promise<void> {
  if (!new RegExp(`^${version}$`).test(next)) throw new Error(`--version ${next} must look like 1.2.3`);
  const current = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')).version;
  if (next !== current || pendingChangesets(root).length > 0) await applyChangesets(root, next);
  for (const file of filesWithOtherVersion(root, next)) {
    writeFileSync(join(root, file), readFileSync(join(root, file), 'utf8').replaceAll(inFileName, next));
  }
}

async function applyChangesets(root: string, next: string): Promise<void> {
  const changelog = readFileSync(join(root, 'CHANGELOG.md'), 'utf8');
  if (changelog.includes(`\n## ${next}\n`)) throw new Error(`CHANGELOG.md already has ${next}; choose a later version`);
  const packages = await getPackages(root);
  const { config, errors } = await readConfig(root, packages);
  if (config === undefined) throw new Error(`.changeset/config.json is invalid: ${errors.join('; ')}`);
  const changesets = (await readChangesets(root)).map(alsoForK8sop);
  const plan = assembleReleasePlan(changesets, packages, config, undefined);
  if (plan.releases.length === 0) throw new Error('there is no changeset to release; add one with pnpm changeset');
  const releases = plan.releases.map((release) =>
    release.type === 'none' ? release : { ...release, newVersion: next },
  );
  await applyReleasePlan({ ...plan, releases }, packages, config);
}

/** The package `k8sop` contains all others, so its changelog gets every note, at the note's highest level. */
function alsoForK8sop(changeset: Changeset): Changeset {
  const levels = changeset.releases.map(({ type }) => type);
  const type = (['major', 'minor', 'patch'] as const).find((level) => levels.includes(level));
  if (type === undefined) return changeset;
  const others = changeset.releases.filter(({ name }) => name !== 'k8sop');
  return { ...changeset, releases: [...others, { name: 'k8sop', type }] };
}
