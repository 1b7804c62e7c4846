/** Address ranges in CIDR notation, IPv4 and IPv6. */
import type { Report } from '../builder-error.ts';
import { containsCidr, parseCidr, parseIp } from '../syntax/ip-address.ts';

/** Reports `CIDR` for ranges that are malformed, and for exceptions that do not lie strictly inside the range. */
export function checkIpBlock(cidr: string, except: readonly string[], path: string, report: Report): void {
  const range = parseCidr(cidr);
  if (range === undefined) report('CIDR', `${path}.cidr`, `"${cidr}" is not a CIDR range such as 10.0.0.0/8`);
  for (const [index, text] of except.entries()) {
    const inner = parseCidr(text);
    const at = `${path}.except[${index}]`;
    if (inner === undefined) report('CIDR', at, `"${text}" is not a CIDR range such as 10.1.0.0/16`);
    else if (range !== undefined && !(inner.prefix > range.prefix && containsCidr(range, inner)))
      report('CIDR', at, `${text} is not a part of ${cidr}`);
  }
}

/** True for an IPv4 or IPv6 address. */
export function isAddress(text: string): boolean {
  return parseIp(text) !== undefined;
}

/** True for a range such as `10.0.0.0/8`. */
export function isRange(text: string): boolean {
  return parseCidr(text) !== undefined;
}
