/**
 * Writes certificates for ECDSA keys. Node reads certificates but can't create them, and a full X.509 library takes
 * longer to load than this server takes to start.
 *
 * @see https://www.rfc-editor.org/rfc/rfc5280#section-4.1
 */
import { createHash, type KeyObject, randomBytes, sign } from 'node:crypto';
import { isIP, isIPv4 } from 'node:net';

/** Part of a certificate in DER: a tag, a length, the content. */
type Der = Uint8Array;

export interface CertificateContent {
  readonly issuer: Der;
  readonly subject: Der;
  /** A SubjectPublicKeyInfo. */
  readonly publicKey: Der;
  readonly notBefore: Date;
  readonly notAfter: Date;
  readonly extensions: readonly Der[];
}

const sequence = 0x30;
const algorithm = der(sequence, identifier('1.2.840.10045.4.3.2')); // ecdsa-with-SHA256
const version3 = der(0xa0, der(0x02, [2]));

/** PEM of the certificate. */
export function signCertificate(content: CertificateContent, signingKey: KeyObject): string {
  const { issuer, subject, publicKey, notBefore, notAfter, extensions } = content;
  const serial = randomBytes(16);
  serial[0] = 0x40 | ((serial[0] ?? 0) & 0x3f); // positive, and without a leading zero byte
  const validity = der(sequence, time(notBefore), time(notAfter));
  const signed = der(
    sequence,
    version3,
    der(0x02, serial),
    algorithm,
    issuer,
    validity,
    subject,
    publicKey,
    der(0xa3, der(sequence, ...extensions)),
  );
  const signature = der(0x03, [0], sign('sha256', signed, signingKey));
  const base64 = Buffer.from(der(sequence, signed, algorithm, signature)).toString('base64');
  return `-----BEGIN CERTIFICATE-----\n${base64.replaceAll(/.{64}(?=.)/g, '$&\n')}\n-----END CERTIFICATE-----`;
}

const attributes = { CN: '2.5.4.3', O: '2.5.4.10' };

/** A distinguished name, such as `[['O', 'devs'], ['CN', 'ann']]`. */
export function distinguishedName(parts: readonly (readonly [type: keyof typeof attributes, value: string])[]): Der {
  const named = parts.map(([type, value]) =>
    der(0x31, der(sequence, identifier(attributes[type]), der(0x0c, Buffer.from(value)))),
  );
  return der(sequence, ...named);
}

/** The basic constraints and key usages of a CA, server or client certificate. */
export function keyExtensions(owner: 'authority' | 'server' | 'client'): readonly Der[] {
  const isAuthority = owner === 'authority';
  const constraints = der(sequence, ...(isAuthority ? [yes] : []));
  const usage = der(0x03, isAuthority ? [1, 0b0000_0110] : [7, 0b1000_0000]); // keyCertSign and cRLSign, or digitalSignature
  const basic = [extension('2.5.29.19', constraints, true), extension('2.5.29.15', usage, true)];
  if (isAuthority) return basic;
  const purpose = identifier(owner === 'server' ? '1.3.6.1.5.5.7.3.1' : '1.3.6.1.5.5.7.3.2');
  return [...basic, extension('2.5.29.37', der(sequence, purpose))];
}

/** The subject and authority key identifiers, which strict clients such as Python 3.13 require. */
export function keyIdentifiers(publicKey: Der, issuerKey: Der): readonly Der[] {
  const identify = (key: Der): Der => createHash('sha256').update(key).digest().subarray(0, 20);
  return [
    extension('2.5.29.14', der(0x04, identify(publicKey))),
    extension('2.5.29.35', der(sequence, der(0x80, identify(issuerKey)))),
  ];
}

/** The subject alternative names of a server. */
export function alternativeNames(names: readonly string[]): Der {
  const general = names.map((name) =>
    isIP(name) === 0 ? der(0x82, Buffer.from(name)) : der(0x87, addressBytes(name)),
  );
  return extension('2.5.29.17', der(sequence, ...general));
}

const yes = der(0x01, [0xff]);

function extension(id: string, value: Der, isCritical: boolean = false): Der {
  return der(sequence, identifier(id), ...(isCritical ? [yes] : []), der(0x04, value));
}

function der(tag: number, ...content: readonly (Der | readonly number[])[]): Der {
  const bytes = Buffer.concat(content.map((part) => Uint8Array.from(part)));
  const { length } = bytes;
  const size = length < 0x80 ? [length] : length < 0x100 ? [0x81, length] : [0x82, length >> 8, length & 0xff];
  return Buffer.concat([Uint8Array.from([tag, ...size]), bytes]);
}

function identifier(text: string): Der {
  const [first = 0, second = 0, ...rest] = text.split('.').map(Number);
  return der(0x06, [first * 40 + second, ...rest.flatMap((part) => base128(part))]);
}

/** Seven bits per byte; the high bit is set in all but the last. */
function base128(value: number): number[] {
  const bytes = [value & 0x7f];
  for (let left = value >> 7; left > 0; left >>= 7) bytes.unshift((left & 0x7f) | 0x80);
  return bytes;
}

/** Two digits for the year up to 2049. */
function time(date: Date): Der {
  const text = date.toISOString().replaceAll(/[-:T]|\.\d+/g, '');
  return date.getUTCFullYear() < 2050 ? der(0x17, Buffer.from(text.slice(2))) : der(0x18, Buffer.from(text));
}

function addressBytes(address: string): Buffer {
  if (isIPv4(address)) return Buffer.from(address.split('.').map(Number));
  const [left = [], right = []] = address.split('::').map((part) => part.split(':').filter((group) => group !== ''));
  const zeros = Array.from({ length: 8 - left.length - right.length }, () => '0');
  return Buffer.from([...left, ...zeros, ...right].map((group) => group.padStart(4, '0')).join(''), 'hex');
}
