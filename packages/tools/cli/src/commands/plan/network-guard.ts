/**
 * Keeps this process off the network: TCP connections, Unix sockets, UDP and DNS fail, except connections to loopback ports on which
 * the process itself listens. It patches Node's modules, so it stops accidents and not code that tries to get around it.
 */
import dgram from 'node:dgram';
import dns from 'node:dns';
import { syncBuiltinESMExports } from 'node:module';
import net from 'node:net';

const loopback = '127.0.0.1';
const blockedErrorCode = 'ERR_K8SOP_PLAN_BLOCKED';

type Method = (this: never, ...args: unknown[]) => unknown;

export function blockedCall(call: string): Error {
  return Object.assign(new Error(`k8sop plan blocks ${call}; skip the call if ctx.planning is true`), {
    code: blockedErrorCode,
  });
}

export function isBlockedCall(error: unknown): boolean {
  return Object(error).code === blockedErrorCode;
}

/**
 * `onBlocked` is called synchronously, with a string such as `TCP db.example.com:5432`. The guard cannot be removed.
 */
export function guardNetwork(onBlocked: (call: string) => void): void {
  const block = (call: string): Error => {
    onBlocked(call);
    return blockedCall(call);
  };
  const ownPorts = new Set<number>();
  const isOwn = (host: unknown, port: unknown): boolean => host === loopback && ownPorts.has(Number(port));

  // A server of the operator must not be reachable from outside, or occupy the port of a real process.
  patch(
    net.Server.prototype,
    'listen',
    (listen) =>
      function (this: net.Server, ...args) {
        this.prependOnceListener('listening', () => {
          const { port } = this.address() as net.AddressInfo;
          ownPorts.add(port);
          this.once('close', () => ownPorts.delete(port));
        });
        return Reflect.apply(listen, this, [{ host: loopback, port: 0 }, ...args.filter(isFunction)]);
      },
  );
  patch(
    net.Socket.prototype,
    'connect',
    (connect) =>
      function (this: net.Socket, ...args) {
        const { host = 'localhost', port, path } = targetOf(args);
        if (!path && isOwn(host, port)) return Reflect.apply(connect, this, args);
        const error = block(path ? `socket ${path}` : `TCP ${host}:${port}`);
        Object.assign(this, { connecting: true }); // writes wait for the error
        setImmediate(() => this.destroy(error));
        return this;
      },
  );
  // Its pool may connect later and on behalf of another caller, which would attribute the call to the wrong object.
  patch(globalThis, 'fetch', (fetch) => async (...args) => {
    const url = URL.parse(args[0] instanceof Request ? args[0].url : String(args[0]));
    if (url === null || url.host === '' || isOwn(url.hostname, url.port)) return Reflect.apply(fetch, undefined, args);
    throw block(`fetch ${url.origin}`);
  });
  for (const name of ['bind', 'connect', 'send']) {
    patch(
      dgram.Socket.prototype,
      name,
      () =>
        function (this: dgram.Socket, ...args) {
          const error = block('UDP');
          const callback = name === 'bind' ? undefined : args.findLast(isFunction);
          setImmediate(() => (callback === undefined ? this.emit('error', error) : callback(error)));
          return this;
        },
    );
  }
  for (const resolver of [dns, dns.Resolver.prototype, dns.promises, dns.promises.Resolver.prototype]) {
    for (const name of Object.getOwnPropertyNames(resolver).filter((key) => /^(lookup|resolve|reverse)/.test(key))) {
      patch(resolver, name, (original) => (...args) => {
        if (name === 'lookup' && net.isIP(String(args[0])) !== 0) return Reflect.apply(original, resolver, args);
        const error = block(`DNS ${String(args[0])}`);
        const callback = args.findLast(isFunction);
        return callback === undefined ? Promise.reject(error) : void setImmediate(() => callback(error));
      });
    }
  }
  syncBuiltinESMExports();
}

function patch(target: object, name: string, replace: (original: Method) => Method): void {
  Reflect.set(target, name, replace(Reflect.get(target, name) as Method));
}

function isFunction(value: unknown): value is (error?: Error) => void {
  return typeof value === 'function';
}

/** `connect` accepts options, a port and a host, or a path. `net.connect` passes its arguments as one array. */
function targetOf(args: readonly unknown[]): {
  readonly host?: string;
  readonly port?: number;
  readonly path?: string;
} {
  const [first, second] = args.flat();
  if (typeof first === 'object' && first !== null) return first;
  if (Number.isNaN(Number(first))) return { path: String(first) };
  return { port: Number(first), ...(typeof second === 'string' ? { host: second } : {}) };
}
