/**
 * IP addresses and networks as numbers, parsed as strictly as Kubernetes does: no leading zeros, no zones, no IPv4 addresses
 * mapped to IPv6.
 */
import { type Cidr, containsCidr, type IpAddress, parseCidr, parseIp } from '@k8sop/builders/internal/syntax';

export function parseStrictIp(text: string): IpAddress | undefined {
  const address = parseIp(text);
  return address === undefined || isMapped(address) ? undefined : address;
}

export function parseNetwork(text: string): Cidr | undefined {
  const network = parseCidr(text);
  return network === undefined || isMapped(network.address) ? undefined : network;
}

function isMapped({ bits }: IpAddress): boolean {
  return bits >> 32n === 0xffffn;
}

/** The canonical text (RFC 5952 for IPv6). */
export function formatIp({ family, bits }: IpAddress): string {
  if (family === 4) return [24n, 16n, 8n, 0n].map((shift) => String((bits >> shift) & 255n)).join('.');
  const groups = Array.from({ length: 8 }, (_, index) => ((bits >> BigInt(112 - 16 * index)) & 65_535n).toString(16));
  const run = longestZeroRun(groups);
  if (run === undefined) return groups.join(':');
  return `${groups.slice(0, run.start).join(':')}::${groups.slice(run.start + run.length).join(':')}`;
}

function longestZeroRun(groups: readonly string[]): { start: number; length: number } | undefined {
  let best: { start: number; length: number } | undefined;
  for (let start = 0; start < groups.length; start++) {
    let length = 0;
    while (groups[start + length] === '0') length += 1;
    if (length > 1 && length > (best?.length ?? 0)) best = { start, length };
  }
  return best;
}

export function formatNetwork({ address, prefix }: Cidr): string {
  return `${formatIp(address)}/${prefix}`;
}

export function holdsIp(network: Cidr, address: IpAddress): boolean {
  return containsCidr(network, { address, prefix: network.prefix });
}

export function inNetwork(ip: IpAddress, network: string): boolean {
  const parsed = parseCidr(network);
  return parsed !== undefined && holdsIp(parsed, ip);
}
