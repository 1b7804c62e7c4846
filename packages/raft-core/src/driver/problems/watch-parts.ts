/** What the watches of this folder use of a node. They only report, and change nothing. */
import type { RaftCore } from '../../core/raft-core.ts';
import type { PeerSilence } from '../peer-silence.ts';
import type { ProblemReporter } from './problem-reporter.ts';

export interface WatchParts {
  readonly core: RaftCore;
  readonly problems: ProblemReporter;
  readonly silence: PeerSilence;
}
