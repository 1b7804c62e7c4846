/** Programs that work only together, such as those of a control plane. They share a directory, in which each has a log. */
import { type ChildProcess, spawn } from 'node:child_process';
import { once } from 'node:events';
import { closeSync, openSync, readFileSync } from 'node:fs';
import { basename, join } from 'node:path';

export class ProgramGroup {
  readonly #directory: string;
  readonly #onExit: (error: Error) => void;
  /** In the order of their starts. */
  readonly #running: ChildProcess[] = [];

  /** @param onExit Receives the end of the log of the first program that exits unasked. The others have been stopped by then. */
  constructor(directory: string, onExit: (error: Error) => void) {
    this.#directory = directory;
    this.#onExit = onExit;
  }

  get processes(): readonly ChildProcess[] {
    return this.#running;
  }

  run(program: string, args: readonly string[]): void {
    const log = openSync(this.#logOf(program), 'a');
    const child = spawn(program, args, { cwd: this.#directory, stdio: ['ignore', log, log] });
    closeSync(log);
    this.#running.push(child);
    child.once('exit', (code, signal) => {
      if (!this.#running.includes(child)) return;
      const how = signal === null ? `exited with code ${code}` : `was ended by ${signal}`;
      const error = new Error(`${basename(program)} ${how}. The end of its log:\n${this.endOfLog(program)}`);
      void this.stop().then(() => this.#onExit(error));
    });
  }

  endOfLog(program: string): string {
    return readFileSync(this.#logOf(program), 'utf8').slice(-2_000);
  }

  /** The newest first: a server that loses its store writes pages of errors. Returns the stopped processes. */
  async stop(): Promise<readonly ChildProcess[]> {
    const stopped = this.#running.splice(0);
    for (const child of stopped.toReversed()) {
      if (child.exitCode !== null || child.signalCode !== null) continue;
      child.kill('SIGKILL'); // nothing of it is kept
      await once(child, 'exit');
    }
    return stopped;
  }

  #logOf(program: string): string {
    return join(this.#directory, `${basename(program)}.log`);
  }
}
