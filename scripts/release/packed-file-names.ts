/** The manual names packed files, such as `k8sop-1.2.3.tgz`, which `changeset version` does not know. */
import { globSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';

const mentions = ['README.md', 'docs/**/*.md', 'packages/{*,internal/*,tools/*}/README.md'];
const versionInFileName = /(?<=k8sop[-a-z]*-)\d+\.\d+\.\d+(?:-[a-z]+\.\d+)?(?=\.tgz)/g;

/** The files that name a packed file of another version than `wanted`. */
export function filesWithOtherVersion(root: string, wanted: string): string[] {
  return globSync(mentions, { cwd: root }).filter((file) =>
    readFileSync(join(root, file), 'utf8')
      .match(versionInFileName)
      ?.some((found) => found !== wanted),
  );
}

export function renamePackedFiles(root: string, version: string): void {
  for (const file of filesWithOtherVersion(root, version)) {
    writeFileSync(join(root, file), readFileSync(join(root, file), 'utf8').replaceAll(versionInFileName, version));
  }
}
