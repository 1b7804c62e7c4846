/**
 * The string formats that a CRD schema may name. A format that isn't here is an annotation and accepts every string, as
 * Kubernetes does.
 *
 * @see https://kubernetes.io/docs/tasks/extend-kubernetes/custom-resources/custom-resource-definitions/#validation
 */
import { parseIp } from '@k8sop/builders/internal/syntax';
import { parseRequestUri } from '../cel/request-uri.ts';
import { dns1123Label, dns1123Subdomain } from './name-rules.ts';
import { isAddress, parseRange } from './rules/text-checks.ts';
import { canonicalTimestamp } from './timestamp.ts';

type Recognizer = (text: string) => boolean;

const fits =
  (pattern: RegExp): Recognizer =>
  (text) =>
    pattern.test(text);

/** One label, or several whose last has only letters, so an IP address doesn't match. */
const hostname =
  /^(?:(?=.{1,63}$)[\p{L}\p{S}0-9]-?[\p{L}\p{S}0-9]*|(?=.{1,255}$)(?:(?!-)[\p{L}\p{S}0-9-]{1,63}(?<!-)\.)+\p{L}{2,63})$/u;
const mac =
  /^(?=.{17}$|.{23}$|.{59}$)[\da-f]{2}([:-])([\da-f]{2}\1)+[\da-f]{2}$|^(?=.{14}$|.{19}$|.{49}$)([\da-f]{4}\.)+[\da-f]{4}$/i;

/** One mailbox of RFC 5322: `a@b`, `a@b (comment)` or `Name <a@b>`. */
const atomText = String.raw`[^\0- \x7f()<>[\]:;@\\,."]`;
const dotAtom = String.raw`${atomText}+(?:\.${atomText}+)*`;
const quoted = String.raw`"(?:[^"\\\r\n]|\\.)+"`;
const addrSpec = String.raw`(?:${dotAtom}|${quoted})@(?:${dotAtom}|\[[\da-fA-F.:]+\])`;
const comment = String.raw`\([^()]*\)`;
const displayName = String.raw`(?:${atomText}|[. \t]|${quoted}|${comment})*`;
const email = new RegExp(String.raw`^(?:[ \t]*${addrSpec}|${displayName}<${addrSpec}>)(?:[ \t]|${comment})*$`);

const uuid = (version: string): RegExp =>
  new RegExp(`^[0-9a-f]{8}-?[0-9a-f]{4}-?${version}[0-9a-f]{3}-?[0-9a-f]{4}-?[0-9a-f]{12}$`, 'i');

const recognizers = new Map<string, Recognizer>(
  Object.entries({
    'date-time': isDateTime,
    datetime: isDateTime,
    date: isDate,
    duration: isDuration,
    byte: fits(/^(?!$)(?:[A-Za-z0-9+/]{4})*(?:[A-Za-z0-9+/]{2}==|[A-Za-z0-9+/]{3}=)?$/),
    password: () => true,
    uri: (text) => parseRequestUri(text) !== undefined,
    email: fits(email),
    hostname: fits(hostname),
    ipv4: (text) => isAddress(text) && text.includes('.'),
    ipv6: (text) => parseIp(text)?.family === 6,
    cidr: (text) => parseRange(text) !== undefined,
    mac: fits(mac),
    uuid: fits(uuid('[0-9a-f]')),
    uuid3: fits(uuid('3')),
    uuid4: fits(uuid('4')),
    uuid5: fits(uuid('5')),
    bsonobjectid: fits(/^[0-9a-f]{24}$/i),
    hexcolor: fits(/^#?([0-9a-f]{3}|[0-9a-f]{6})$/i),
    rgbcolor: isRgb,
    ssn: fits(/^\d{3}[- ]?\d{2}[- ]?\d{4}$/),
    creditcard: (text) => /^\d{12,19}$/.test(text.replaceAll(/[\s-]/g, '')),
    isbn: (text) => isIsbn(text, 10) || isIsbn(text, 13),
    isbn10: (text) => isIsbn(text, 10),
    'k8s-short-name': (text) => dns1123Label(text).length === 0,
    'k8s-long-name': (text) => dns1123Subdomain(text).length === 0,
    isbn13: (text) => isIsbn(text, 13),
  }),
);

/** Whether `text` has the format; `true` for formats that Kubernetes doesn't check. */
export function hasFormat(text: string, format: string): boolean {
  return recognizers.get(format)?.(text) ?? true;
}

/** Whether the format is one that is checked. */
export function isKnownFormat(format: string): boolean {
  return recognizers.has(format);
}

function isDate(text: string): boolean {
  return /^\d{4}-\d\d-\d\d$/.test(text) && canonicalTimestamp(`${text}T00:00:00Z`, 'date-time') !== undefined;
}

/** More lenient than the timestamps of built-in kinds: any case, and any offset. */
function isDateTime(text: string): boolean {
  const time = /^t([01]\d|2[0-3]):[0-5]\d:[0-5]\d(.\d+)?(z|[+-]\d\d:\d\d)$/i;
  return isDate(text.slice(0, 10)) && time.test(text.slice(10));
}

/** A duration of Go, or any string that has a number with a known unit in it, such as `3 days`. */
function isDuration(text: string): boolean {
  return (
    /^[+-]?(((\d+(\.\d*)?|\.\d+)(ns|us|µs|μs|ms|s|m|h))+|0)$/.test(text) ||
    /\d\s*((ns|us|µs|ms|s|m|h|hr|d|w|wk)(?![a-zµ])|nano|micro|milli|sec|min|hour|day|week)/i.test(text)
  );
}

function isRgb(text: string): boolean {
  const match = /^rgb\(\s*(\d{1,3})\s*,\s*(\d{1,3})\s*,\s*(\d{1,3})\s*\)$/.exec(text);
  return match !== null && match.slice(1).every((part) => Number(part) <= 255);
}

function isIsbn(text: string, length: 10 | 13): boolean {
  const digits = text.replaceAll(/[\s-]/g, '');
  if (!(length === 10 ? /^\d{9}[\dX]$/ : /^\d{13}$/).test(digits)) return false;
  const value = (digit: string): number => (digit === 'X' ? 10 : Number(digit));
  if (length === 10) return Array.from(digits).reduce((sum, digit, i) => sum + (10 - i) * value(digit), 0) % 11 === 0;
  return Array.from(digits).reduce((sum, digit, i) => sum + (i % 2 === 0 ? 1 : 3) * value(digit), 0) % 10 === 0;
}
