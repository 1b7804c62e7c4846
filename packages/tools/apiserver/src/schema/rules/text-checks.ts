/** Checks of strings: names, paths, addresses and percentages, in Kubernetes' wording. */
import { type Cidr, maskCidr, parseCidr, parseIp } from '@k8sop/builders/internal/syntax';
import {
  regexError,
  configMapKey,
  dns1123Label,
  dns1123Subdomain,
  labelValueRule,
  type NameRule,
  pathSegment,
  qualifiedName,
} from '../name-rules.ts';
import { annotationErrors, labelErrors } from '../object-meta-validation.ts';
import { type Check, ofPresent, portNumber } from './checks.ts';

/** A string that follows a naming rule. */
export function named(rule: NameRule): Check {
  return ofPresent((value, at) => {
    if (typeof value === 'string') for (const problem of rule(value)) at.invalid(value, problem);
  });
}

export const label: Check = named(dns1123Label);
export const subdomain: Check = named(dns1123Subdomain);
export const qualified: Check = named(qualifiedName);
export const key: Check = named(configMapKey);
export const segment: Check = named(pathSegment);
export const labelValue: Check = named(labelValueRule);

/** Labels or annotations; each problem is reported at the map. */
function metadataMap(errorsOf: typeof labelErrors): Check {
  return ofPresent((value, at) => {
    for (const error of errorsOf(value, at.path)) at.report(error);
  });
}

export const labels: Check = metadataMap(labelErrors);
export const annotations: Check = metadataMap(annotationErrors);

const portNamePattern = /^[-a-z0-9]+$/;

/** Port names: up to 15 lower-case letters, digits and single hyphens, with a letter among them. */
export const portName: Check = named((name) => {
  const problems: string[] = [];
  if (name.length > 15) problems.push('must be no more than 15 characters');
  if (!portNamePattern.test(name)) {
    problems.push('must contain only alpha-numeric characters (a-z, 0-9), and hyphens (-)');
  }
  if (!/[a-z]/.test(name)) problems.push('must contain at least one letter (a-z)');
  if (name.includes('--')) problems.push('must not contain consecutive hyphens');
  if (name.startsWith('-') || name.endsWith('-')) problems.push('must not begin or end with a hyphen');
  return problems;
});

/** A port by number, or by the name that a container gives it. */
export const port: Check = (value, at) => (typeof value === 'string' ? portName : portNumber)(value, at);

/** `example.com/rest-of-the-path` */
export const domainPrefixedPath: Check = (value, at) => {
  if (typeof value !== 'string') return;
  const slash = value.indexOf('/');
  const [domain, path] = slash === -1 ? ['', ''] : [value.slice(0, slash), value.slice(slash + 1)];
  if (domain === '' || path === '') {
    at.invalid(value, 'must be a domain-prefixed path (such as "acme.io/foo")');
    return;
  }
  for (const problem of dns1123Subdomain(domain)) at.invalid(domain, problem);
  if (!/^[A-Za-z0-9/\-._~%!$&'()*+,;=:]+$/.test(path)) {
    at.invalid(path, `Invalid path (regex used for validation is '[A-Za-z0-9/\\-._~%!$&'()*+,;=:]+')`);
  }
};

// --- paths --------------------------------------------------------------------------------------------------------

export const pathWithoutBacksteps: Check = (value, at) => {
  if (typeof value === 'string' && value.split('/').includes('..')) at.invalid(value, "must not contain '..'");
};

/** A relative path without `..`. */
export const descendingPath: Check = (value, at) => {
  if (typeof value === 'string' && value.startsWith('/')) at.invalid(value, 'must be a relative path');
  pathWithoutBacksteps(value, at);
};

/** A path for a file in a volume; names with two leading dots belong to the kubelet. */
export const volumeFilePath: Check = (value, at) => {
  descendingPath(value, at);
  if (typeof value === 'string' && value.startsWith('..') && !value.startsWith('../') && value !== '..') {
    at.invalid(value, "must not start with '..'");
  }
};

// --- addresses ----------------------------------------------------------------------------------------------------

const notAnAddress = 'must be a valid IP address, (e.g. 10.9.8.7 or 2001:db8::ffff)';
const notARange = 'must be a valid CIDR value, (e.g. 10.9.8.0/24 or 2001:db8::/64)';

function withoutLeadingZeros(address: string): string {
  return address.replaceAll(/(^|[./])0+(?=\d)/g, '$1');
}

/** Whether a string is an IP address, allowing the leading zeros that older versions accepted. */
export function isAddress(text: string): boolean {
  return parseIp(withoutLeadingZeros(text)) !== undefined;
}

function addressProblem(text: string): string | undefined {
  if (!isAddress(text)) return notAnAddress;
  if (text.includes(':')) return /^::ffff:/i.test(text) ? 'must not be an IPv4-mapped IPv6 address' : undefined;
  return parseIp(text) === undefined ? 'must not have leading 0s' : undefined;
}

export const address: Check = (value, at) => {
  const problem = typeof value === 'string' ? addressProblem(value) : undefined;
  if (problem !== undefined) at.invalid(value, problem);
};

const specialRanges = [
  { pattern: /^(127\.|::1$)/, detail: 'may not be in the loopback range (127.0.0.0/8, ::1/128)' },
  {
    pattern: /^(169\.254\.|fe[89ab][0-9a-f]:)/i,
    detail: 'may not be in the link-local range (169.254.0.0/16, fe80::/10)',
  },
  {
    pattern: /^(224\.0\.0\.|ff02:)/i,
    detail: 'may not be in the link-local multicast range (224.0.0.0/24, ff02::/10)',
  },
] as const;

/** An address that means the same machine wherever it is used, unlike loopback and link-local ones. */
export const globalAddress: Check = (value, at) => {
  if (typeof value !== 'string') return;
  const problem = addressProblem(value);
  if (problem !== undefined) at.invalid(value, problem);
  else if (value === '0.0.0.0' || value === '::') at.invalid(value, `may not be unspecified (${value})`);
  else for (const { pattern, detail } of specialRanges) if (pattern.test(value)) at.invalid(value, detail);
};

/** A CIDR range, also one with leading zeros; `undefined` for anything else. */
export function parseRange(text: string): Cidr | undefined {
  return parseCidr(withoutLeadingZeros(text));
}

export const addressRange: Check = (value, at) => {
  if (typeof value !== 'string') return;
  const range = parseRange(value);
  if (range === undefined) at.invalid(value, notARange);
  else if (/^::ffff:/i.test(value)) at.invalid(value, 'must not have an IPv4-mapped IPv6 address');
  else if (parseCidr(value) === undefined) at.invalid(value, 'must not have leading 0s in IP or prefix length');
  else if (maskCidr(range).address.bits !== range.address.bits) {
    at.invalid(value, 'must not have bits set beyond the prefix length');
  }
};

// --- numbers that may be percentages ---------------------------------------------------------------------------------

const percentPattern = /^[0-9]+%$/;
const notAPercentage = regexError(
  "a valid percent string must be a numeric string followed by an ending '%'",
  '[0-9]+%',
  '1%',
  '93%',
);

/** The number in `5` or `25%`; 0 for anything else. */
export function countOrPercentage(value: unknown): number {
  if (typeof value === 'number') return value;
  return typeof value === 'string' && percentPattern.test(value) ? Number(value.slice(0, -1)) : 0;
}

export const countOrPercent: Check = (value, at) => {
  if (typeof value === 'number' && value < 0) at.invalid(value, 'must be greater than or equal to 0');
  if (typeof value === 'string' && !percentPattern.test(value)) at.invalid(value, notAPercentage);
};

export const atMostHundredPercent: Check = (value, at) => {
  if (typeof value === 'string' && countOrPercentage(value) > 100) {
    at.invalid(value, 'must not be greater than 100%');
  }
};
