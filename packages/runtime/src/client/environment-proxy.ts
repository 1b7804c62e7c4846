/** The proxy that `HTTPS_PROXY`, `HTTP_PROXY` and `NO_PROXY` name for a server, read as kubectl reads them. Pure. */
import { BlockList, isIP } from 'node:net';

/** Proxy variables of the environment; kubectl reads each in upper case, then in lower case. */
export interface ProxyVariables {
  /** `HTTPS_PROXY`, for servers with `https:`. */
  readonly httpsProxy?: string | undefined;
  /** `HTTP_PROXY`, for servers with `http:`. */
  readonly httpProxy?: string | undefined;
  /** `NO_PROXY`: hosts, domains, addresses and CIDR ranges that are reached directly, separated by commas. */
  readonly noProxy?: string | undefined;
}

/** Undefined if the server is reached directly, which is always the case for loopback. */
export function environmentProxy(server: string, variables: ProxyVariables): string | undefined {
  const url = new URL(server);
  const { httpsProxy, httpProxy, noProxy = '' } = variables;
  const proxy = (url.protocol === 'https:' ? httpsProxy : httpProxy) ?? '';
  const host = url.hostname.replace(/^\[|\]$/g, '').toLowerCase();
  const port = url.port === '' ? { 'https:': '443', 'http:': '80' }[url.protocol] : url.port;
  if (proxy === '' || isLoopback(host) || noProxy.split(',').some((entry) => names(entry, host, port ?? ''))) {
    return undefined;
  }
  return proxy.includes('://') ? proxy : `http://${proxy}`;
}

/** `host` is a name or an address without brackets. */
export function isLoopback(host: string): boolean {
  return host === 'localhost' || inRange(host, '127.0.0.0', 8) || host === '::1';
}

function names(entry: string, host: string, port: string): boolean {
  const text = entry.trim().toLowerCase();
  if (text === '' || text === '*') return text === '*';
  const [, range = '', bits] = /^([\da-f.:]+)\/(\d+)$/.exec(text) ?? [];
  if (bits !== undefined) return inRange(host, range, Number(bits));
  const [, bare = text, ofPort = port] = isIP(text) > 0 ? [] : (/^(.*?)(?::(\d+))?$/.exec(text) ?? []);
  const name = bare.replace(/^\[|\]$/g, '').replace(/^\*\./, '.');
  if (ofPort !== port) return false;
  if (isIP(host) > 0) return name === host;
  return name.startsWith('.') ? host.endsWith(name) : host === name || host.endsWith(`.${name}`);
}

function inRange(host: string, range: string, bits: number): boolean {
  const family = isIP(range);
  if (family === 0 || isIP(host) !== family || bits > (family === 4 ? 32 : 128)) return false;
  const type = family === 4 ? 'ipv4' : 'ipv6';
  const list = new BlockList();
  list.addSubnet(range, bits, type);
  return list.check(host, type);
}
