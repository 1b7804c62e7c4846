/** A reporter for vitest that prints one line for each twentieth of the test files. */
import type { Reporter, TestSpecification } from 'vitest/node';

const lines = 20;

export default class ProgressReporter implements Reporter {
  #total = 0;
  #finished = 0;

  onTestRunStart(files: readonly TestSpecification[]): void {
    this.#total = files.length;
    console.log(`Running ${this.#total} test files…`);
  }

  onTestModuleEnd(): void {
    this.#finished += 1;
    const filesPerLine = Math.ceil(this.#total / lines);
    if (this.#finished % filesPerLine !== 0) return;
    console.log(`${this.#finished} of ${this.#total} test files after ${Math.round(process.uptime())} s`);
  }
}
