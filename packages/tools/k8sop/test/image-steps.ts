/** Runs the build stage of a project's Containerfile without a container engine. */
import { globSync } from 'node:fs';
import { cp, readFile } from 'node:fs/promises';
import { join } from 'node:path';
import { mustRun } from '../../cli/test/empty-project.ts';

/** `workdir` stands for the stage's working directory. */
export async function runImageSteps(project: string, workdir: string): Promise<void> {
  const [, stage = ''] = (await readFile(join(project, 'Containerfile'), 'utf8')).split(/^FROM /m);
  for (const [, verb, rest = ''] of stage.replaceAll('\\\n', '').matchAll(/^(COPY|RUN) (.*)$/gm)) {
    if (verb === 'RUN') {
      await mustRun(workdir, 'sh', '-c', rest);
      continue;
    }
    const sources = rest.split(' ');
    const target = sources.pop() ?? '';
    for (const path of globSync(sources, { cwd: project }))
      await cp(join(project, path), join(workdir, target, target.endsWith('/') ? path : ''), { recursive: true });
  }
}
