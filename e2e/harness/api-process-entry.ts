/**
 * The API server as a process of its own, so that it does not share our event loop. Reports each fenced write in the
 * order in which it was carried out; exits with the process that started it.
 */
import { startApiServer } from '@k8sop/apiserver';
import type { ApiCommand, ApiReport } from './api-process.ts';
import type { FencedWrite } from './fence-oracle.ts';
import { hostMs } from './host-clock.ts';

const drainEveryMs = 10;
/** A turn of this process that takes longer is reported: no request was served meanwhile. */
const pauseMs = 50;
const writing = new Set(['create', 'update', 'patch', 'delete', 'deletecollection']);
const token = 'experiment';

for (const name of ['SIGINT', 'SIGHUP'] as const) process.on(name, () => {}); // our parent decides
process.once('disconnect', () => process.exit(0));
if (!process.connected) process.exit(0); // the parent exited before we listened

// Large enough for what comes within `drainEveryMs` even when this process was stopped for a while.
const api = await startApiServer({
  tokens: { [token]: { name: 'user', groups: ['system:masters'] } },
  traceSize: 50_000,
  host: process.argv[2] ?? '127.0.0.1',
});
const report = (message: ApiReport): void => void (process.connected && process.send?.(message));

function drain(): void {
  const writes: FencedWrite[] = [];
  const refused: FencedWrite[] = [];
  for (const { fence, verb, code, doneAtMs, resource, name = '' } of api.trace.requests()) {
    // 0: the connection broke before the response; the write was still carried out
    const applied = code === 0 || (code >= 200 && code < 300);
    if (fence === undefined || !writing.has(verb)) continue;
    (applied ? writes : refused).push({ atMs: doneAtMs, fence, verb, resource, name, code });
  }
  api.trace.clear();
  if (writes.length + refused.length > 0) report({ type: 'writes', writes, refused });
}

let endOutage = async (): Promise<void> => {};

async function execute(command: ApiCommand): Promise<void> {
  switch (command.type) {
    case 'down': {
      drain();
      const [down, up] = [Promise.withResolvers<void>(), Promise.withResolvers<void>()];
      const restarted = api.restart(() => {
        down.resolve();
        return up.promise;
      });
      endOutage = () => {
        up.resolve();
        return restarted;
      };
      return await down.promise;
    }
    case 'up':
      return await endOutage();
    case 'inject':
      return void api.inject(...command.fault);
    case 'collect':
      return globalThis.gc?.();
    case 'stop':
      clearInterval(timer);
      drain();
      await endOutage();
      await api.stop();
      process.disconnect();
  }
}

let turnMs = hostMs();
function everyTurn(): void {
  const atMs = hostMs();
  if (atMs - turnMs > pauseMs) report({ type: 'paused', fromMs: turnMs, toMs: atMs });
  turnMs = atMs;
  drain();
}

const timer = setInterval(everyTurn, drainEveryMs);
let queue = Promise.resolve();
process.on('message', (command: ApiCommand) => {
  queue = queue.then(() => execute(command)).then(() => report({ type: 'done' }));
});
report({ type: 'started', url: api.url, ca: api.ca, token, kubeconfig: api.kubeconfig() });
