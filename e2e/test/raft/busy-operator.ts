/**
 * A Raft replica that writes ten times a second for each WebApp while it is the leader. For the images `block` and
 * `hang`, its main thread is blocked before each write, for ten seconds or a minute. With `REPLICATE`, each reconcile
 * also writes to the replicated state. With `SECRET_DIR`, the peers use mutual TLS, and an election timeout that a busy
 * machine does not reach. With `HUNG_DISK_FIFO`, no file operation finishes from SIGUSR2 until that FIFO has a writer.
 * For the image `burst`, it only writes enough entries to compact the log.
 */
import { open } from 'node:fs/promises';
import { join } from 'node:path';
import { operatorName, peerServiceName } from '@k8sop/app-ha-webapp-operator/src/names.ts';
import { ConfigMap } from '@k8sop/builders';
import { Action, type Context, Operator, RaftConfig, TlsConfig } from '@k8sop/operator';
import { WebApp } from '../../../packages/internal/operator-core/test/fixtures/web-app.ts';

const { HUNG_DISK_FIFO, REPLICATE, SECRET_DIR } = process.env;
const blockMs = new Map([
  ['block', 10_000],
  ['hang', 60_000],
]);
const nothing = new Int32Array(new SharedArrayBuffer(4));
let count = 0;

async function reconcile(ctx: Context<typeof WebApp>): Promise<Action> {
  if (ctx.resource.spec.image === 'burst') return await writeBurst(ctx);
  count += 1;
  const forMs = blockMs.get(ctx.resource.spec.image);
  if (forMs !== undefined) {
    ctx.log.info('the main thread is blocked');
    Atomics.wait(nothing, 0, 0, forMs);
  }
  if (REPLICATE !== undefined) {
    await ctx.replicated.put(ctx.name, new TextEncoder().encode(`${count}`), { signal: ctx.signal });
  }
  await ctx.apply(new ConfigMap(ctx.name).data('count', `${count} of ${process.pid}`));
  return Action.requeue('100ms', { exact: true });
}

async function writeBurst({ replicated, signal, log }: Context<typeof WebApp>): Promise<Action> {
  for (let round = 0; round < 110; round++) {
    await Promise.all(Array.from({ length: 100 }, () => replicated.put('burst', Uint8Array.of(round), { signal })));
  }
  log.info('the burst is written');
  return Action.requeue('1h');
}

function secured(raft: RaftConfig, secret: string): RaftConfig {
  const files = { certFile: join(secret, 'tls.crt'), keyFile: join(secret, 'tls.key'), caFile: join(secret, 'ca.crt') };
  return raft
    .electionTimeout('8s')
    .heartbeat('250ms')
    .tls(TlsConfig.mtls(files, { reloadMs: 200 }));
}

/** Blocks all four threads of libuv's pool, which the Raft thread shares. Timers and the network continue. */
function hangDisk(fifo: string): void {
  for (let thread = 0; thread < 4; thread++) void open(fifo, 'r').then((file) => file.close());
}

if (HUNG_DISK_FIFO !== undefined) process.on('SIGUSR2', () => hangDisk(HUNG_DISK_FIFO));

const raft = new RaftConfig(operatorName).serviceName(peerServiceName).host('127.0.0.1');

await Operator.for(WebApp)
  .reconcile(reconcile)
  .owns(ConfigMap)
  .probes({ port: 0, host: '127.0.0.1' })
  .withLeaderElection(SECRET_DIR === undefined ? raft : secured(raft, SECRET_DIR))
  .run();
