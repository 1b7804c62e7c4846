import { mkdir, mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { expect, it, onTestFinished } from 'vitest';
import { SourceWatch } from '../src/commands/dev/source-watch.ts';

async function watchedProject(): Promise<{
  at: (file: string) => string;
  watch: SourceWatch;
  again: () => Promise<void>;
}> {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-watch-'));
  const at = (file: string) => join(folder, file);
  await mkdir(at('src/sql/old'), { recursive: true });
  await mkdir(at('src/.cache'));
  await writeFile(at('package.json'), '{}');
  const watch = new SourceWatch(() => false);
  onTestFinished(() => watch[Symbol.dispose]());
  onTestFinished(() => rm(folder, { recursive: true }));
  const again = () => watch.addSourceFolder(at('src/operator.ts'));
  await again();
  return { at, watch, again };
}

it.each(['src/welcome.md', 'src/sql/old/1.sql'])('reports a save of %s', async (file) => {
  const { at, watch } = await watchedProject();
  await writeFile(at(file), 'text');
  await expect(watch.saved()).resolves.toEqual({ file: at(file), isOther: true });
});

it('reports a save in a folder that was created again', async () => {
  const { at, watch, again } = await watchedProject();
  await rm(at('src/sql'), { recursive: true });
  await mkdir(at('src/sql'));
  await watch.saved();
  await again();
  await writeFile(at('src/sql/2.sql'), 'text');
  await expect(watch.saved()).resolves.toMatchObject({ file: at('src/sql/2.sql') });
});

it("ignores dotfiles, editors' backups and files outside src", async () => {
  const { at, watch } = await watchedProject();
  const names = ['.a.md.swp', '.cache/a', 'a.md~', '#a.md#', 'a.md.bak', 'a.md___jb_tmp___', '4913', '../notes.md'];
  for (const name of names) await writeFile(at(`src/${name}`), 'text');
  // The file system's events have no clock to inject, and a save would settle after 100 ms.
  expect(await Promise.race([watch.saved(), delay(400, 'no save')])).toBe('no save');
});
