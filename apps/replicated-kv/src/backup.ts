/** The command that backs up the data directory of a stopped node. A running cluster serves `GET /backup`. */
import { parseArgs } from 'node:util';
import { backupDataDirectory } from '@k8sop/raft-level';
import { interruption } from './interruption.ts';

const signal = interruption();
try {
  const { data, file } = parseArgs({ options: { data: { type: 'string' }, file: { type: 'string' } } }).values;
  if (!data || !file) throw new Error('usage: backup.ts --data DIR --file FILE');
  const { clusterId, lastTerm, lastIndex, warnings } = await backupDataDirectory({ directory: data, file, signal });
  for (const warning of warnings) console.error(`warning: ${warning}`);
  console.log(`backup of cluster ${clusterId}: last term ${lastTerm}, last index ${lastIndex}`);
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
