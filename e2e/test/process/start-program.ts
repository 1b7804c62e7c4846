import { join } from 'node:path';
import { nodeArguments } from '../../harness/package-sources.ts';
import { Replica } from '../../harness/replica.ts';

/** Starts an operator of this folder as a process. */
export function startProgram(file: string, env: Readonly<Record<string, string>>): Replica {
  const command = [...nodeArguments, join(import.meta.dirname, file)];
  const replica = new Replica({ ordinal: 0, command, env: { K8SOP_PROBE_PORT: '0', ...env } });
  replica.start();
  return replica;
}
