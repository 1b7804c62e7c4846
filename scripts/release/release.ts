/**
 * Everything that publishing takes. Without `--publish` it is a dry run, which writes to no registry.
 *
 *     npm run release -- --version 1.2.3    after `changeset version`: renames the packed files in the manual, and updates the lockfile
 *     npm run release                       checks the tree, lists outdated bundled libraries, runs the tests, packs every
 *                                           package, and tries npm publish on each
 *     npm run release -- --publish          the same, but publishes the tagged commit; the workflow `publish.yml` runs this
 *     npm run release -- --skip-tests       for a commit that CI has passed
 */
import { spawnSync } from 'node:child_process';
import { globSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { buildPackages, publishedPackages, root, runQuietly } from '../packages.ts';
import { packPackage } from './pack-package.ts';
import { outdatedLibraries } from './outdated-libraries.ts';
import { filesWithOtherVersion, renamePackedFiles } from './packed-file-names.ts';
import { publish, publishArguments } from './publish.ts';

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };
const tag = `v${version}`;
const tagCommand = `git tag --annotate ${tag} --message 'k8sop ${version}'`;

try {
  const { values } = parseArgs({
    options: { version: { type: 'string' }, publish: { type: 'boolean' }, 'skip-tests': { type: 'boolean' } },
  });
  if (values.version === undefined) await release(values.publish === true, values['skip-tests'] === true);
  else if (values.publish) throw new Error('--version and --publish exclude each other; commit the new version first');
  else finishVersion(values.version);
} catch (error) {
  console.error(`release: ${(error as Error).message}`);
  process.exitCode = 1;
}

function finishVersion(wanted: string): void {
  if (wanted !== version) throw new Error(`the version is ${version}, not ${wanted}; pnpm changeset version sets it`);
  renamePackedFiles(root, version);
  runQuietly(root, 'pnpm', 'install', '--lockfile-only', '--no-frozen-lockfile'); // it has the apps' version ranges
  console.log(`The version is ${version}. Review CHANGELOG.md, commit, and run npm run release.`);
}

async function release(isReal: boolean, skipsTests: boolean): Promise<void> {
  assertReleasable(isReal);
  await listOutdatedLibraries();
  if (!skipsTests)
    for (const tier of ['test', 'test:integration', 'test:e2e', 'test:release', 'test:cluster'])
      runVisibly('npm', 'run', tier);
  buildPackages();
  const folder = mkdtempSync(join(tmpdir(), 'k8sop-release-'));
  try {
    // Packs all before it publishes any, so that a failed build publishes nothing.
    const files = publishedPackages().map((one) => ({ ...one, file: packPackage(one, folder) }));
    for (const packed of files) runQuietly(root, 'npm', ...publishArguments(packed), '--dry-run', '--offline');
    if (isReal) await publish(files);
    else for (const { name } of files) console.log(`would publish ${name}@${version}`);
  } finally {
    rmSync(folder, { recursive: true });
  }
  console.log(isReal ? 'Published.' : `This was a dry run. To publish, run: ${tagCommand} && git push origin ${tag}`);
}

function assertReleasable(isReal: boolean): void {
  const git = (...args: string[]): string => runQuietly(root, 'git', ...args);
  const problems = [
    ...filesWithOtherVersion(root, version).map(
      (file) => `${file} names another version than ${version}; run npm run release -- --version ${version}`,
    ),
    ...globSync('.changeset/*.md', { cwd: root }).map(
      (file) => `${file} is not in the changelog; run pnpm changeset version`,
    ),
  ];
  if (!readFileSync(join(root, 'CHANGELOG.md'), 'utf8').includes(`\n## ${version}\n`)) {
    problems.push(`CHANGELOG.md has no section "## ${version}"`);
  }
  if (git('status', '--porcelain') !== '') problems.push('the working tree has uncommitted changes');
  const isTagged = git('tag', '--list', tag, '--points-at', 'HEAD') !== '';
  if (!isTagged && git('tag', '--list', tag) !== '')
    problems.push(`the tag ${tag} is on another commit; set a new version with pnpm changeset version`);
  else if (isReal && !isTagged) problems.push(`this commit lacks the tag of its version; run ${tagCommand}`);
  if (problems.length > 0) throw new Error(problems.join('\n  '));
}

async function listOutdatedLibraries(): Promise<void> {
  runQuietly(root, process.execPath, 'packages/tools/k8sop/build.ts');
  const { components } = JSON.parse(readFileSync(join(root, 'dist/bundled.cdx.json'), 'utf8'));
  for (const line of await outdatedLibraries(components)) console.log(line);
}

function runVisibly(program: string, ...args: string[]): void {
  if (spawnSync(program, args, { cwd: root, stdio: 'inherit' }).status !== 0)
    throw new Error(`${program} ${args.slice(0, 2).join(' ')} failed`);
}
