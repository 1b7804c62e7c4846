/** Settings that work, but are unsafe in production. Generated production manifests have neither. */
import type { RaftSettings } from '../protocol/raft-settings.ts';

export interface StartupWarning {
  readonly message: string;
  readonly fix: string;
}

const plaintext: StartupWarning = {
  message: 'raft: peers connect in plaintext, so anyone who reaches the peer port can act as a replica',
  fix: 'mount tls.crt, tls.key and ca.crt in a directory, set K8SOP_RAFT_TLS_DIR to it, and remove any .tls(TlsConfig.disabled()); then delete all pods together, because a rolling update cannot turn TLS on',
};

const memory: StartupWarning = {
  message: 'raft: the log is kept in memory, so ctx.replicated is lost if a majority restarts together',
  fix: 'mount a volume per pod, and set K8SOP_RAFT_DATA_DIR or .dataDir() to a directory on it',
};

export function startupWarnings({ tls, dataDir }: Pick<RaftSettings, 'tls' | 'dataDir'>): readonly StartupWarning[] {
  return [...(tls.mode === 'disabled' ? [plaintext] : []), ...(dataDir === undefined ? [memory] : [])];
}
