/**
 * Keeps an operator under test away from the developer's clusters. It stops accidents, and is not a sandbox.
 *
 * - While a test cluster is open, `KUBECONFIG` names a file that cannot be read. That stops what loads it then, kubectl and helm too.
 * - The operator cannot connect to a server of the developer's kubeconfig. That stops a client that was loaded earlier.
 */
import { AsyncLocalStorage } from 'node:async_hooks';
import net from 'node:net';
import { homedir } from 'node:os';
import { delimiter, join } from 'node:path';
import { isObject } from '@k8sop/builders/internal';
import { serversIn } from '@k8sop/runtime/internal';

/** Below a file, so that kubectl fails. It would skip a missing file, and try its default server. */
const unreadable = join(process.execPath, 'a k8sop test hides your kubeconfig - use ctx.client.kubeconfig()');
const hiddenFromCaller = new AsyncLocalStorage<ReadonlySet<string>>();
let openCount = 0;
/** The value of `KUBECONFIG` that was hidden last. */
let outer: string | undefined;
/** The files of all hidden values. A test that sets `KUBECONFIG` must not expose them to the next test. */
const hiddenFiles = new Set<string>();
let isPatched = false;

export interface HiddenClusters {
  /** Runs code of the operator, which may connect to `server`. */
  run<T>(server: string, fn: () => T): T;
  release(): void;
}

export async function hideClusters(): Promise<HiddenClusters> {
  const { env } = process;
  // It is already unreadable if a test has restored the value that it found.
  if (openCount === 0 && env['KUBECONFIG'] !== unreadable) {
    outer = env['KUBECONFIG'];
    for (const file of outer?.split(delimiter) ?? []) hiddenFiles.add(file);
    env['KUBECONFIG'] = unreadable;
  }
  openCount++;
  guardConnections();
  const addresses = await addressesOf(env);
  let isReleased = false;
  return {
    run: (server, fn) => hiddenFromCaller.run(new Set(addresses.filter((one) => one !== addressOf(server))), fn),
    release() {
      if (isReleased) return;
      isReleased = true;
      if (--openCount > 0) return;
      if (env['KUBECONFIG'] !== unreadable) return; // the test has set its own
      if (outer === undefined) delete env['KUBECONFIG'];
      else env['KUBECONFIG'] = outer;
    },
  };
}

async function addressesOf(env: NodeJS.ProcessEnv): Promise<readonly string[]> {
  const { KUBERNETES_SERVICE_HOST: host, KUBERNETES_SERVICE_PORT: port = '443' } = env;
  const servers = await serversIn([...hiddenFiles, join(homedir(), '.kube', 'config')]);
  return [...servers.filter((server) => URL.canParse(server)).map(addressOf), ...(host ? [`${host}:${port}`] : [])];
}

function addressOf(server: string): string {
  const { hostname, port, protocol } = new URL(server);
  return `${hostname.replaceAll(/[[\]]/g, '')}:${port || (protocol === 'http:' ? 80 : 443)}`;
}

function guardConnections(): void {
  if (isPatched) return;
  isPatched = true;
  const connect = Reflect.get(net.Socket.prototype, 'connect');
  Reflect.set(net.Socket.prototype, 'connect', function (this: net.Socket, ...args: unknown[]) {
    const address = targetOf(args);
    if (hiddenFromCaller.getStore()?.has(address) !== true) return Reflect.apply(connect, this, args);
    const problem = `an operator under test may not connect to ${address}, a cluster of your kubeconfig`;
    Object.assign(this, { connecting: true }); // writes wait for the error
    setImmediate(() => this.destroy(new Error(`${problem}; load ctx.client.kubeconfig() in the handler`)));
    return this;
  });
}

/** `connect` gets options, a port and a host, or from Node itself a list that begins with options. */
function targetOf(args: readonly unknown[]): string {
  const [first, second] = args.flat();
  const { host, port } = isObject(first) ? first : { host: second, port: first };
  return `${typeof host === 'string' ? host : 'localhost'}:${String(port)}`;
}
