/** Handles the calls of a node's transport. Only the messages and snapshots of its own cluster get past it. */
import { RaftError } from '../errors.ts';
import type { TransportHandler } from '../ports/transport.ts';
import type { EffectsLoop } from './effects-loop.ts';
import type { MemberProtocols } from './member-protocols.ts';
import type { NodeTrace } from './node-trace.ts';
import type { PeerAdmission } from './peer-admission.ts';
import type { ProblemReporter } from './problems/problem-reporter.ts';
import type { SnapshotWork } from './snapshot-work.ts';

interface HandlerParts {
  readonly loop: Pick<EffectsLoop, 'isStopped' | 'assertRunning' | 'input' | 'receive'>;
  readonly admission: PeerAdmission;
  readonly protocols: MemberProtocols;
  readonly snapshots: Pick<SnapshotWork, 'receive'>;
  readonly problems: ProblemReporter;
  readonly trace: NodeTrace;
}

export function peerHandler(parts: HandlerParts): TransportHandler {
  const { loop, admission, protocols, snapshots, problems, trace } = parts;
  return {
    hello: () => admission.hello(),
    peerConnected: (hello) => protocols.heard(hello),
    receive: (message, sender) => {
      if (loop.isStopped) return;
      const problem = admission.senderProblem(sender);
      if (problem === undefined) loop.receive(message, sender);
      else trace({ type: 'refused', from: message.from, reason: problem });
    },
    peerUnreachable: (peer) => loop.input({ type: 'peerUnreachable', peer }),
    receiveSnapshot: async (offer, sender) => {
      loop.assertRunning();
      const problem = admission.senderProblem(sender);
      if (problem !== undefined) throw new RaftError('RAFT_WRONG_CLUSTER', `snapshot rejected: ${problem}`);
      return await snapshots.receive(offer);
    },
    problem: (message) => problems.report('transport', message, message),
    identify: () => admission.identify(),
    join: (request) => admission.admit(request),
  };
}
