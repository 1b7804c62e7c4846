/**
 * Loaded before a replica: pauses the process between its check of the lease and the system call that sends a fenced write to
 * Deployments, once, as soon as the file `FROZEN_WRITE_FILE` exists. The creator of the file sends SIGCONT.
 */
import { rmSync } from 'node:fs';
import { Socket } from 'node:net';

const file = process.env['FROZEN_WRITE_FILE'] ?? '';
const writeMany = Reflect.get(Socket.prototype, '_writev') as NonNullable<Socket['_writev']>;

// The head and the body of a request are written together.
Socket.prototype._writev = function (chunks, done): void {
  if (isFenced(chunks[0]?.chunk) && armed()) process.kill(process.pid, 'SIGSTOP');
  Reflect.apply(writeMany, this, [chunks, done]);
};

function isFenced(head: unknown): boolean {
  return (
    typeof head === 'string' &&
    head.startsWith('PATCH ') &&
    head.includes('/deployments/') &&
    head.includes('k8sop-fence: ')
  );
}

/** True once per file. */
function armed(): boolean {
  try {
    rmSync(file);
    return true;
  } catch {
    return false;
  }
}
