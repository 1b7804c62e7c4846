import { nodeDefaults } from '@k8sop/raft-core/node';

/** Emits the process warning of raft-core, so that all warnings of a node have one name. */
export function warn(message: string): void {
  nodeDefaults().warn?.(message);
}
