/** Part of the bench `shapes`: runs the operators of one shape after another, and measures its main thread. It responds to each command. */
import { setTimeout as delay } from 'node:timers/promises';
import type { KubeObject, Logger } from '@k8sop/operator';
import { partsOf, runControllers } from '../packages/internal/operator-core/src/index.ts';
import { hasWebhooks } from '../packages/internal/webhooks/src/index.ts';
import { serveWebhooksLocally } from '../packages/internal/webhooks/src/server.ts';
import { listShapes } from './shapes-lists.ts';
import { type Handler, shapes } from './shapes-table.ts';

export type Command =
  | { readonly type: 'start'; readonly shape: string; readonly size: number; readonly kubeconfig: string }
  | { readonly type: 'begin'; readonly reconciles: number }
  | { readonly type: 'end' | 'stop' };

export interface Usage {
  readonly cpuMs: number;
  /** The longest CPU time between two turns of the event loop. */
  readonly blockMs: number;
  /** The heap at the end of a step's only reconcile, beyond the heap afterwards. */
  readonly heldMb: number;
  /** The heap after the step. */
  readonly heapMb: number;
  readonly reconciles: number;
}

const tickMs = 10;
/** For the watch events of the step's writes. */
const settleMs = 200;
const ignore = (): void => {};
const logger: Logger = { debug: ignore, info: ignore, warn: console.error, error: console.error, child: () => logger };

let collectionMs = 0;
const handlers = { started: 0, ended: 0 };

/** Without the time of the collections that this benchmark causes. */
function cpuMs(): number {
  const { user, system } = process.threadCpuUsage();
  return (user + system) / 1_000 - collectionMs;
}

function collectedHeapMb(): number {
  const beforeMs = cpuMs();
  globalThis.gc?.();
  collectionMs += cpuMs() - beforeMs;
  return process.memoryUsage().heapUsed / 1e6;
}

/** A watch that starts during a reconcile may trigger another, which must not count for the next step. */
async function untilIdle(): Promise<void> {
  const { ended } = handlers;
  await delay(settleMs);
  if (handlers.started !== ended) await untilIdle();
}

class Measurement {
  readonly #expected: number;
  readonly #done = Promise.withResolvers<void>();
  readonly #beganMs = cpuMs();
  readonly #timer = setInterval(() => this.#tick(), tickMs);
  #tickedMs = this.#beganMs;
  #blockMs = 0;
  #heapMb = 0;
  #reconciles = 0;

  constructor(reconciles: number) {
    this.#expected = reconciles;
  }

  onReconciled(): void {
    if (this.#expected === 1 && this.#reconciles === 0) this.#heapMb = collectedHeapMb();
    if (++this.#reconciles === this.#expected) this.#done.resolve();
  }

  async end(): Promise<Usage> {
    if (this.#expected > 0) await this.#done.promise;
    await untilIdle();
    clearInterval(this.#timer);
    const heapMb = collectedHeapMb();
    return {
      cpuMs: Math.round(cpuMs() - this.#beganMs),
      blockMs: Math.round(this.#blockMs),
      heldMb: Math.max(0, Math.round(this.#heapMb - heapMb)),
      heapMb: Math.round(heapMb),
      reconciles: this.#reconciles,
    };
  }

  #tick(): void {
    const nowMs = cpuMs();
    this.#blockMs = Math.max(this.#blockMs, nowMs - this.#tickedMs);
    this.#tickedMs = nowMs;
  }
}

let measurement: Measurement | undefined;
let running = new AsyncDisposableStack();

function measured(handler: Handler): Handler {
  return async (ctx) => {
    handlers.started += 1;
    await handler(ctx).catch((error: unknown) => {
      console.error(error);
      process.exit(1); // a retry would distort the figures
    });
    handlers.ended += 1;
    measurement?.onReconciled();
  };
}

/** Returns the manifests of the operator's webhooks. */
async function start({ shape, size, kubeconfig }: Command & { type: 'start' }): Promise<readonly KubeObject[]> {
  const operator = [...shapes, ...listShapes].find(({ name }) => name === shape)?.operator(size, measured);
  const { controllers, settings } = partsOf(operator as Parameters<typeof partsOf>[0]);
  const specs = controllers.map(({ spec }) => spec);
  running = new AsyncDisposableStack();
  const webhooks = hasWebhooks(specs) ? running.use(await serveWebhooksLocally(specs, { logger })) : undefined;
  const stop = new AbortController();
  const options = { signal: stop.signal, kubeconfig };
  const stopped = runControllers(controllers, { ...settings, logger, webhooks, probes: false }, options);
  running.defer(() => stopped);
  running.defer(() => stop.abort());
  await delay(settleMs);
  return webhooks?.manifests ?? [];
}

async function execute(command: Command): Promise<unknown> {
  if (command.type === 'start') return start(command);
  if (command.type === 'begin') measurement = new Measurement(command.reconciles);
  if (command.type === 'stop') await running.disposeAsync();
  return command.type === 'end' ? measurement?.end() : undefined;
}

process.on('message', (command: Command) => void execute(command).then((result) => process.send?.({ result })));
process.once('disconnect', () => process.exit(0));
process.send?.({});
