/**
 * Checks the settings of a node before it opens a directory, asks the API server or bootstraps. A mistake that is found later
 * would leave a membership ConfigMap behind that names an initial member which never starts.
 */
import { assertHeadlessService } from '@k8sop/discovery-dns/internal';
import { ordinalOf, RaftError } from '@k8sop/raft-core';
import type { RaftSettings } from './raft-settings.ts';
import { staticDiscovery } from './static-discovery.ts';

const tickMs = 10;

/** @throws `RAFT_INVALID_OPTION` or `DNS_NAME_INVALID`, naming the option, its value and what to change. */
export function assertSettings(settings: RaftSettings): void {
  const { peers, tls } = settings;
  const problem = timingProblem(settings) ?? portProblem(settings) ?? peersProblem(settings);
  if (problem !== undefined) throw new RaftError('RAFT_INVALID_OPTION', `raft: ${problem}`);
  if (peers !== undefined) staticDiscovery(peers);
  if (peers === undefined || tls.mode !== 'disabled') assertHeadlessService(settings); // otherwise no name is resolved or verified
}

/** The limits of raft-core, which checks them again, in the names of `RaftConfig`'s options. */
function timingProblem({ electionTimeoutMs, heartbeatMs }: RaftSettings): string | undefined {
  if (electionTimeoutMs < 100 || electionTimeoutMs > 10_000 || electionTimeoutMs % tickMs !== 0) {
    return `electionTimeout ${electionTimeoutMs} ms is not one of 100 ms, 110 ms … 10 s: use the nearest`;
  }
  if (heartbeatMs < 2 * tickMs) return `heartbeat ${heartbeatMs} ms is below ${2 * tickMs} ms: raise it`;
  if (heartbeatMs * 4 > electionTimeoutMs) {
    return `heartbeat ${heartbeatMs} ms is more than a quarter of the election timeout of ${electionTimeoutMs} ms: lower it, or raise the timeout`;
  }
  return undefined;
}

function portProblem({ port }: RaftSettings): string | undefined {
  const valid = Number.isInteger(port) && port >= 0 && port <= 65_535;
  return valid ? undefined : `port ${port} is not valid: use 1 to 65535, or 0 for any free one`;
}

/** Peers would never find a node that is missing from the list, which is the same on all nodes. */
function peersProblem({ peers, id }: RaftSettings): string | undefined {
  const ordinal = ordinalOf(id);
  if (peers === undefined || ordinal in peers) return undefined;
  return `nodeId ${ordinal} is not among peers ${Object.keys(peers).join(', ')}: add its host:port there, or correct the id`;
}
