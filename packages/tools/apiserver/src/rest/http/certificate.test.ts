import { generateKeyPairSync, X509Certificate } from 'node:crypto';
import { describe, expect, it } from 'vitest';
import { alternativeNames, distinguishedName, keyExtensions, keyIdentifiers, signCertificate } from './certificate.ts';

const { publicKey, privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' });
const issuer = distinguishedName([['CN', 'root']]);
const content = {
  issuer,
  subject: distinguishedName([
    ['O', 'système:masters'],
    ['O', 'g'.repeat(300)],
    ['CN', 'ann'],
  ]),
  publicKey: publicKey.export({ type: 'spki', format: 'der' }),
  notBefore: new Date('2049-12-31T23:59:59.999Z'),
  notAfter: new Date('2050-01-01T00:00:00Z'),
  extensions: keyExtensions('client'),
};
const read = (change: Partial<typeof content>): X509Certificate =>
  new X509Certificate(signCertificate({ ...content, ...change }, privateKey));

describe('a certificate, as Node reads it', () => {
  it('has its subject and issuer, and a valid signature', () => {
    const { subject, issuer: signer, ca, keyUsage } = read({});
    expect([subject, signer, ca]).toEqual([`O=système:masters\nO=${'g'.repeat(300)}\nCN=ann`, 'CN=root', false]);
    expect(keyUsage).toEqual(['1.3.6.1.5.5.7.3.2']);
    expect(read({}).verify(publicKey)).toBe(true);
  });

  it('encodes validity dates before and after 2050', () => {
    const { validFrom, validTo } = read({});
    expect([validFrom, validTo]).toEqual(['Dec 31 23:59:59 2049 GMT', 'Jan  1 00:00:00 2050 GMT']);
  });

  it('lists names and addresses of a server', () => {
    const names = ['localhost', '127.0.0.1', '::1', '::', 'fe80::a:1', '1:2:3:4:5:6:7:8', '1:2:3:4:5:6:7::'];
    const certificate = read({ extensions: [...keyExtensions('server'), alternativeNames(names)] });
    expect(names.slice(1).filter((address) => certificate.checkIP(address) === undefined)).toEqual([]);
    expect(certificate.checkHost('localhost')).toBe('localhost');
    expect(certificate.keyUsage).toEqual(['1.3.6.1.5.5.7.3.1']);
  });

  it('of a CA verifies the certificates that name its key', () => {
    const identified = (issuerKey: Uint8Array): X509Certificate =>
      read({ extensions: [...keyExtensions('client'), ...keyIdentifiers(content.publicKey, issuerKey)] });
    const identifiers = keyIdentifiers(content.publicKey, content.publicKey);
    const root = read({ subject: issuer, extensions: [...keyExtensions('authority'), ...identifiers] });
    expect(root.ca).toBe(true);
    expect(identified(content.publicKey).checkIssued(root)).toBe(true);
    expect(identified(Buffer.from('another')).checkIssued(root)).toBe(false);
    expect(read({}).checkIssued(read({ subject: issuer }))).toBe(false);
  });
});
