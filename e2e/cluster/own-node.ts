/** The cluster of `node/cluster.sh`. All of its files are in one folder, which the nodes' unprivileged root can read. */
import { existsSync } from 'node:fs';
import { copyFile, cp, mkdir } from 'node:fs/promises';
import { join } from 'node:path';
import { run } from './shell.ts';

export class OwnNode {
  readonly kubeconfig: string;
  readonly #folder: string;
  readonly #env: readonly string[];

  constructor(folder: string) {
    this.#folder = folder;
    this.kubeconfig = join(folder, 'state/admin.kubeconfig');
    this.#env = [
      `STATE=${folder}/state`,
      `TOOLS=${folder}/tools`,
      `NPM_CACHE=${folder}/npm-cache`,
      `PATH=${folder}/bin:${process.env['PATH']}:${folder}/tools/conda/bin`,
    ];
  }

  /** Does nothing if the folder's cluster is running. */
  async up(signal: AbortSignal): Promise<void> {
    if (existsSync(this.kubeconfig)) return;
    const at = (name: string): string => join(this.#folder, name);
    await cp(join(import.meta.dirname, 'node'), at('node'), { recursive: true });
    await mkdir(at('bin'), { recursive: true });
    await copyFile(process.execPath, at('bin/node'));
    if (!existsSync(at('tools/conda'))) await run(this.#script('tools.sh'), { signal });
    await run(this.#script('cluster.sh', 'up'), { signal });
    await run(this.#script('image.sh', 'base'), { signal });
  }

  /** Builds the project's unchanged Containerfile, and loads the image into the nodes as `localhost/TAG`. */
  async build(project: string, tag: string, signal: AbortSignal): Promise<void> {
    await run(this.#script('image.sh', 'build', project, tag), { signal });
  }

  /** Builds an image with a shell and kubectl, loads it into the nodes, and returns its name. */
  async buildKubectlImage(signal: AbortSignal): Promise<string> {
    await run(this.#script('image.sh', 'kubectl'), { signal });
    return 'localhost/kubectl:1';
  }

  /** The command, in the cluster's network namespace. */
  inNetwork(command: readonly string[]): readonly string[] {
    return this.#script('cluster.sh', 'run', ...command);
  }

  /** Runs the command as the node's root, who can use buildah and the registry `localhost:5000`. */
  asRoot(...command: readonly string[]): Promise<string> {
    return run(this.#script('cluster.sh', 'node', ...command));
  }

  /** Runs a command of `node/worker.sh`. */
  worker(name: string, ...args: readonly string[]): Promise<string> {
    return this.asRoot(join(this.#folder, 'node/worker.sh'), name, ...args);
  }

  /** Stops every process of the cluster, and deletes its state. */
  async down(): Promise<void> {
    if (existsSync(join(this.#folder, 'state'))) await run(this.#script('cluster.sh', 'down'));
  }

  #script(name: string, ...args: readonly string[]): readonly string[] {
    return ['env', '-C', this.#folder, ...this.#env, join(this.#folder, 'node', name), ...args];
  }
}
