/**
 * Everything that publishing takes. Without `--publish` it is a dry run, which writes to no registry and creates no tag.
 *
 *     npm run release -- --version 1.2.3    after `changeset version`: renames the packed files in the manual, and updates the lockfile
 *     npm run release                       checks the tree, lists outdated bundled libraries, runs the tests, packs every
 *                                           package, and tries npm publish on each
 *     npm run release -- --publish          the same, but publishes, and tags the commit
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

const { version } = JSON.parse(readFileSync(join(root, 'package.json'), 'utf8')) as { version: string };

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
  assertReleasable();
  await listOutdatedLibraries();
  if (!skipsTests)
    for (const tier of ['test', 'test:integration', 'test:e2e', 'test:release', 'test:cluster'])
      runVisibly('npm', 'run', tier);
  buildPackages();
  const folder = mkdtempSync(join(tmpdir(), 'k8sop-release-'));
  try {
    // Packs all before it publishes any, so that a failed build publishes nothing.
    const files = publishedPackages().map((one) => ({ id: `${one.name}@${version}`, file: packPackage(one, folder) }));
    for (const { id, file } of files) {
      const publish = ['publish', file, '--access=public', '--loglevel=error'];
      if (!isReal) {
        runQuietly(root, 'npm', ...publish, '--dry-run', '--offline');
        console.log(`would publish ${id}`);
      } else if (isPublished(id))
        console.log(`${id} is already published`); // by an interrupted release
      else runVisibly('npm', ...publish); // may ask for a one-time password
    }
  } finally {
    rmSync(folder, { recursive: true });
  }
  if (isReal) runQuietly(root, 'git', 'tag', '--annotate', `v${version}`, '--message', `k8sop ${version}`);
  console.log(
    isReal
      ? `Published. Now run: git push origin v${version}`
      : `would tag v${version}\nThis was a dry run; --publish publishes.`,
  );
}

function assertReleasable(): void {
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
  if (git('tag', '--list', `v${version}`) !== '')
    problems.push(`the tag v${version} exists; set a new version with pnpm changeset version`);
  if (problems.length > 0) throw new Error(problems.join('\n  '));
}

async function listOutdatedLibraries(): Promise<void> {
  runQuietly(root, process.execPath, 'packages/tools/k8sop/build.ts');
  const { components } = JSON.parse(readFileSync(join(root, 'dist/bundled.cdx.json'), 'utf8'));
  for (const line of await outdatedLibraries(components)) console.log(line);
}

function isPublished(id: string): boolean {
  const { status, stdout } = spawnSync('npm', ['view', id, 'version'], { encoding: 'utf8' });
  return status === 0 && stdout.trim() !== '';
}

function runVisibly(program: string, ...args: string[]): void {
  if (spawnSync(program, args, { cwd: root, stdio: 'inherit' }).status !== 0)
    throw new Error(`${program} ${args.slice(0, 2).join(' ')} failed`);
}
