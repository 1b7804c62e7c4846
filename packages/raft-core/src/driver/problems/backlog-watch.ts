/** Reports a state machine that falls far behind the log. It applies no back-pressure, which would stop a majority that needs this node. */
import { isRaftError } from '../../errors.ts';
import type { LogIndex } from '../../ids.ts';
import type { WatchParts } from './watch-parts.ts';

const limitMib = 64;
/** About what an entry needs in memory besides its data. */
const entryOverheadBytes = 256;
const checkEveryMs = 1_000;

export class BacklogWatch {
  readonly #parts: WatchParts;
  /** The replay of the log that was loaded at the start is no problem. */
  readonly #loadedIndex: LogIndex;
  #dueMs = 0;

  constructor(parts: WatchParts) {
    this.#parts = parts;
    this.#loadedIndex = parts.core.lastIndex;
  }

  tick(): void {
    const { core, problems, silence } = this.#parts;
    if (silence.runMs < this.#dueMs) return;
    this.#dueMs = silence.runMs + checkEveryMs;
    const { applied, commit } = core;
    if (!this.#exceedsLimit(Math.max(applied, this.#loadedIndex), commit)) return;
    const problem = `the state machine is over ${limitMib} MiB behind: ${commit - applied} committed entries wait in memory`;
    problems.report('slowStateMachine', `${problem}; make apply faster, or write less`);
  }

  #exceedsLimit(after: LogIndex, to: LogIndex): boolean {
    const entryCount = to - after;
    if (entryCount <= 0) return false;
    const roomBytes = limitMib * 1024 * 1024 - entryOverheadBytes * entryCount;
    try {
      return roomBytes < 0 || this.#parts.core.entries(after + 1, to, roomBytes).length < entryCount;
    } catch (error) {
      if (isRaftError(error, 'STORAGE_OUT_OF_RANGE')) return false; // a snapshot replaces them
      throw error;
    }
  }
}
