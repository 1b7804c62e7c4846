/** A user's project and shell, in which `npx k8sop` runs this checkout. As for a user, `k8sop` is not on the `PATH`. */
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { limitSeconds, run } from '../cluster/shell.ts';
import { usePrograms } from './kubernetes-programs.ts';
import { k8sopArguments, manifestsArguments } from './package-sources.ts';

const root = join(import.meta.dirname, '../..');
const argumentsOf = { k8sop: k8sopArguments, 'k8sop-manifests': manifestsArguments };

/** `k8sop deploy` does not build an image that has a digest. */
const pinnedImage = `operator@sha256:${'1'.repeat(64)}`;

export class UserProject implements AsyncDisposable {
  readonly folder: string;

  private constructor(folder: string) {
    this.folder = folder;
  }

  static async create(kubeconfig: string): Promise<UserProject> {
    usePrograms(['kubectl', 'helm']);
    const folder = await mkdtemp(join(tmpdir(), 'k8sop-project-'));
    await mkdir(join(folder, 'node_modules/.bin'), { recursive: true });
    await symlink(join(root, 'packages/tools/k8sop/node_modules/@k8sop'), join(folder, 'node_modules/@k8sop'));
    await writeFile(join(folder, 'package.json'), '{"type":"module"}');
    await writeFile(join(folder, 'kubeconfig'), kubeconfig, { mode: 0o600 });
    for (const [command, args] of Object.entries(argumentsOf)) {
      const script = `#!/bin/sh\nexec '${[process.execPath, ...args].join("' '")}' "$@"\n`;
      await writeFile(join(folder, 'node_modules/.bin', command), script, { mode: 0o755 });
    }
    return new UserProject(folder);
  }

  configure(settings: object): Promise<void> {
    const config = JSON.stringify({ image: pinnedImage, ...settings });
    return writeFile(join(this.folder, 'k8sop.config.ts'), `export default ${config};`);
  }

  /** Resolves with the output. @throws Error with the output, at the first command that fails or hangs */
  paste(commands: string): Promise<string> {
    const env = {
      HOME: this.folder,
      KUBECONFIG: join(this.folder, 'kubeconfig'),
      npm_config_offline: 'true',
      npm_config_update_notifier: 'false',
    };
    const shell = ['bash', '-eo', 'pipefail', '-c', `exec 2>&1\n${commands}`];
    // Unlike a test's timeout, this one names the commands, and ends the shell's children too.
    return run(['timeout', '--verbose', `${limitSeconds}`, ...shell], { cwd: this.folder, env });
  }

  [Symbol.asyncDispose](): Promise<void> {
    return rm(this.folder, { recursive: true });
  }
}

/** The commands that end the lines of the output or the error of `work`. @throws Error if there is none */
export async function adviceOf(work: Promise<unknown>): Promise<string> {
  const message = await work.then(String, (error: Error) => error.message);
  const commands = message.match(/(?<=^ {2}|run |first: )(kubectl|npx) .+/gm);
  if (commands === null) throw new Error(`no command in: ${message}`);
  return commands.join('\n');
}
