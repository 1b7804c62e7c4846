/** Serializes work per subject, in order of arrival; other subjects run concurrently. */
export class KeyedMutex {
  readonly #last = new Map<string, Promise<void>>();

  /** Begins `work` when all earlier work on `subject` has settled. */
  take<T>(subject: string, work: () => Promise<T>): Promise<T> {
    const earlier = this.#last.get(subject);
    const result = earlier === undefined ? work() : earlier.then(work);
    const settled: Promise<void> = result.then(
      () => this.#end(subject, settled),
      () => this.#end(subject, settled),
    );
    this.#last.set(subject, settled);
    return result;
  }

  #end(subject: string, ended: Promise<void>): void {
    if (this.#last.get(subject) === ended) this.#last.delete(subject);
  }
}
