/** Sends packed files to npm's registry, or to the one that npm is configured for. */
import { spawn } from 'node:child_process';
import { once } from 'node:events';

export interface PackedFile {
  readonly name: string;
  readonly version: string;
  readonly file: string;
}

/** A prerelease gets the tag `next`, so that a plain `npm install` does not choose it. */
export function publishArguments({ file, version }: PackedFile): string[] {
  return ['publish', file, '--access=public', `--tag=${version.includes('-') ? 'next' : 'latest'}`, '--loglevel=error'];
}

/** Publishes in the order of `files`, and skips those that an interrupted run has published. */
export async function publish(files: readonly PackedFile[]): Promise<void> {
  for (const packed of files) {
    const id = `${packed.name}@${packed.version}`;
    if (await npm('ignore', 'view', id, 'version')) console.log(`${id} is already published`);
    // npm may ask for a one-time password.
    else if (!(await npm('inherit', ...publishArguments(packed)))) throw new Error(`npm publish of ${id} failed`);
  }
}

/** Resolves with whether npm has succeeded. */
async function npm(stdio: 'ignore' | 'inherit', ...args: string[]): Promise<boolean> {
  const [code] = await once(spawn('npm', args, { stdio }), 'exit');
  return code === 0;
}
