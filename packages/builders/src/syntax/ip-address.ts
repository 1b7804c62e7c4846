/** IPv4 and IPv6 addresses and CIDR ranges as numbers. Leading zeros and IPv6 zones are rejected. */

/** An address. */
export interface IpAddress {
  readonly family: 4 | 6;
  readonly bits: bigint;
}

/** A range: the first `prefix` bits of `address` are fixed. */
export interface Cidr {
  readonly address: IpAddress;
  readonly prefix: number;
}

/** Parses `10.0.0.1` or `fd00::1`; returns `undefined` for anything else. */
export function parseIp(text: string): IpAddress | undefined {
  const family = text.includes(':') ? 6 : 4;
  const bits = family === 4 ? parseV4(text) : parseV6(text);
  return bits === undefined ? undefined : { family, bits };
}

/** Parses `10.0.0.0/8` or `fd00::/8`; returns `undefined` for anything else. */
export function parseCidr(text: string): Cidr | undefined {
  const [, base = '', digits] = /^([^/]+)\/(0|[1-9]\d{0,2})$/.exec(text) ?? [];
  const address = parseIp(base);
  const prefix = Number(digits);
  return address !== undefined && prefix <= widthOf(address) ? { address, prefix } : undefined;
}

/** The same range, with the bits beyond the prefix cleared. */
export function maskCidr({ address, prefix }: Cidr): Cidr {
  const free = BigInt(widthOf(address) - prefix);
  return { address: { ...address, bits: (address.bits >> free) << free }, prefix };
}

/** Whether every address of `inner` is in `outer`. */
export function containsCidr(outer: Cidr, inner: Cidr): boolean {
  if (inner.address.family !== outer.address.family || inner.prefix < outer.prefix) return false;
  return maskCidr({ ...inner, prefix: outer.prefix }).address.bits === maskCidr(outer).address.bits;
}

function widthOf({ family }: IpAddress): number {
  return family === 4 ? 32 : 128;
}

function parseV4(text: string): bigint | undefined {
  const parts = text.split('.');
  if (parts.length !== 4 || !parts.every((part) => /^(0|[1-9]\d{0,2})$/.test(part) && Number(part) < 256))
    return undefined;
  return parts.reduce((sum, part) => (sum << 8n) | BigInt(part), 0n);
}

function parseV6(text: string): bigint | undefined {
  const halves = text.split('::');
  if (halves.length > 2 || text === '') return undefined;
  const [left = [], right = []] = halves.map(groupsOf);
  const missing = 8 - left.length - right.length;
  if (halves.length === 1 ? missing !== 0 : missing < 1) return undefined;
  const groups = [...left, ...Array.from({ length: missing }, () => '0'), ...right];
  if (!groups.every((group) => /^[0-9a-fA-F]{1,4}$/.test(group))) return undefined;
  return groups.reduce((sum, group) => (sum << 16n) | BigInt(`0x${group}`), 0n);
}

/** Groups of a half of an IPv6 address; a final IPv4 address counts as two. */
function groupsOf(half: string): string[] {
  if (half === '') return [];
  const groups = half.split(':');
  const v4 = parseV4(groups.at(-1) ?? '');
  if (v4 === undefined) return groups;
  return [...groups.slice(0, -1), (v4 >> 16n).toString(16), (v4 & 0xffffn).toString(16)];
}
