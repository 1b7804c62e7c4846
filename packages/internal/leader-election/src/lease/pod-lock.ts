/**
 * A lock that the kernel releases when this process dies: an abstract Unix socket. A process that gets the lock knows that each earlier
 * owner is dead, so a restarted container need not wait until its predecessor's Lease has expired. A frozen process keeps the lock.
 *
 * Abstract sockets belong to a network namespace, which the containers of a pod share and which outlasts their restarts. A namespace's
 * number is unique only within one boot of one kernel, so the lock's name covers both. Another pod of the same name has another lock.
 */
import { createHash } from 'node:crypto';
import { once } from 'node:events';
import { readFileSync, readlinkSync } from 'node:fs';
import { createServer } from 'node:net';

/**
 * Holds the lock until the process exits, because the writes of a closed election may still be in flight.
 * @param lease as `namespace/name`.
 * @returns the name of the lock. Undefined: it is held already, or the system has no such locks, as outside Linux.
 */
export async function lockInPod(pod: string, lease: string): Promise<string | undefined> {
  try {
    const place = [readFileSync('/proc/sys/kernel/random/boot_id', 'utf8'), readlinkSync('/proc/self/ns/net')];
    const name = createHash('sha256')
      .update(JSON.stringify([...place, pod, lease]))
      .digest('hex')
      .slice(0, 32);
    // Without `exclusive`, the workers of `node:cluster` would share one socket.
    const server = createServer((socket) => socket.destroy()).listen({ path: `\0k8sop-${name}`, exclusive: true });
    await once(server.unref(), 'listening');
    server.on('error', () => {}); // a connection that cannot be accepted does not affect the lock
    return name;
  } catch {
    return undefined;
  }
}
