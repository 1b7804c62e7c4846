import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { root, runQuietly, unlinkWhatIsNotPacked } from './packages.ts';

it('keeps only those links of a packed README that lead to a packed file, and leaves code blocks alone', () => {
  const folder = mkdtempSync(join(tmpdir(), 'k8sop-links-'));
  onTestFinished(() => rmSync(folder, { recursive: true }));
  const code = '```ts\nhandlers[name](request);\n```\n';
  const kept = '[license](LICENSE-MIT), [below](#use), [Raft](https://raft.github.io)';
  mkdirSync(join(folder, 'package'));
  writeFileSync(join(folder, 'package/LICENSE-MIT'), '');
  writeFileSync(
    join(folder, 'package/README.md'),
    `${kept}, [\`env.ts\`](src/env.ts), [the guide](../../docs/a.md#b)\n${code}`,
  );
  runQuietly(folder, 'tar', '-czf', 'packed.tgz', 'package/README.md', 'package/LICENSE-MIT');

  unlinkWhatIsNotPacked(join(folder, 'packed.tgz'), join(root, 'packages/operator'));

  expect(runQuietly(folder, 'tar', '-xzOf', 'packed.tgz', 'package/README.md')).toBe(
    `${kept}, \`packages/operator/src/env.ts\`, the guide (\`docs/a.md\`)\n${code}`,
  );
  expect(runQuietly(folder, 'tar', '-tzf', 'packed.tgz')).toBe('package/README.md\npackage/LICENSE-MIT\n');
});
