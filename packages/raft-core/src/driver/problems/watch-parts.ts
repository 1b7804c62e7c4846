/** What the watches of this folder use of a node. They only report, and change nothing. */
import type { RaftCore } from '../../core/raft-core.ts';
import type { PeerIdentity } from '../../hello.ts';
import type { Message } from '../../message.ts';
import type { PeerSilence } from '../peer-silence.ts';
import type { ProblemReporter } from './problem-reporter.ts';

export interface WatchParts {
  readonly core: RaftCore;
  readonly problems: ProblemReporter;
  readonly silence: PeerSilence;
}

/** Whether the node's leader has sent `message` as the leader. */
export function isFromLeader({ core }: WatchParts, message: Message, sender: PeerIdentity): boolean {
  return sender.id === core.leaderId && (message.type === 'heartbeat' || message.type === 'append');
}
