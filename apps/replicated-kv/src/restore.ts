/** The command that restores a backup into an empty directory, as a new cluster with one voter. */
import { parseArgs } from 'node:util';
import { restoreDataDirectory } from '@k8sop/raft-level';
import { interruption } from './interruption.ts';

const signal = interruption();
try {
  const options = { id: { type: 'string' }, data: { type: 'string' }, file: { type: 'string' } } as const;
  const { id, data, file } = parseArgs({ options }).values;
  if (!id || !data || !file) throw new Error('usage: restore.ts --id N --data DIR --file FILE');
  await restoreDataDirectory({ id: Number(id), directory: data, file, signal });
  console.log(
    `node ${id} is the only voter; stop all old members, start it, then start the others on empty directories`,
  );
} catch (error) {
  console.error((error as Error).message);
  process.exitCode = 1;
}
