/** What operators and `RaftNodeManager` report at their start: the settings that they ignore. */
import { relative } from 'node:path';
import type { RaftSettings } from './raft-settings.ts';

export interface StartupWarning {
  readonly message: string;
  readonly remedy: string;
}

export const quarantineMessage = 'raft: corrupt data directory quarantined; rejoining as a new member';

export const ignoredExpect: StartupWarning = {
  message: "raft: .bootstrap('expect') is ignored, because the membership ConfigMap decides who bootstraps",
  remedy: 'remove the call, which is for a RaftNodeManager without a client',
};

const ignoredCertificates: StartupWarning = {
  message:
    "raft: .certificates('managed') and K8SOP_RAFT_TLS_SECRET are ignored, because a RaftNodeManager neither issues nor renews certificates",
  remedy: 'provide the files yourself, and remove the setting',
};

/** The warnings of an operator. Generated production manifests cause none. */
export function startupWarnings({ bootstrap }: RaftSettings): readonly StartupWarning[] {
  return bootstrap === 'expect' ? [ignoredExpect] : [];
}

/** The warnings of a `RaftNodeManager` whose log is in `directory`. */
export function managerWarnings(configured: RaftSettings, directory: string | undefined): readonly StartupWarning[] {
  const { dataDir, hasManagedCertificates } = configured;
  const warnings: StartupWarning[] = [];
  if (hasManagedCertificates) warnings.push(ignoredCertificates);
  if (dataDir !== undefined && (directory === undefined || relative(dataDir, directory).startsWith('..'))) {
    warnings.push({
      message: `raft: the data directory ${dataDir} of .dataDir() or K8SOP_RAFT_DATA_DIR is ignored, and the log is kept in ${directory ?? 'memory'}`,
      remedy:
        directory === undefined
          ? 'use withLevel, or remove the setting'
          : 'remove the setting, or set it to the directory in use',
    });
  }
  return warnings;
}
