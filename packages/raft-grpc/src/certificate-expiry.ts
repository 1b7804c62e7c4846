/** What PEM files say of certificates: who issued them, and when they expire, for an alert long before. Pure. */
import { X509Certificate } from 'node:crypto';

export interface CertificateExpiry {
  /** The earliest expiry of the node's certificate and its intermediates, as Unix time in ms. */
  readonly certExpiresAtMs: number;
  /** The expiry of the CA that issued it. Other CAs in the same file, such as those of a rotation, do not count. */
  readonly caExpiresAtMs: number;
}

/** Every certificate of a PEM file, in its order. @throws when a block is not a certificate. */
export function certificatesIn(pem: Buffer): readonly X509Certificate[] {
  const blocks = pem
    .toString('latin1')
    .match(/-----BEGIN (TRUSTED )?CERTIFICATE-----[^-]*-----END (TRUSTED )?CERTIFICATE-----/g);
  return (blocks ?? []).map((block) => new X509Certificate(block));
}

/** Whether one of the CAs signed the certificate, or an intermediate below it. */
export function isIssuedBy(cert: Buffer, ca: Buffer): boolean {
  const authorities = certificatesIn(ca);
  return certificatesIn(cert).some((member) => authorities.some(({ publicKey }) => member.verify(publicKey)));
}

export function certificateExpiry({ cert, ca }: { readonly cert: Buffer; readonly ca: Buffer }): CertificateExpiry {
  const chain = certificatesIn(cert);
  const authorities = certificatesIn(ca);
  const issuers = authorities.filter((authority) => chain.some((member) => member.checkIssued(authority)));
  const ends = (certificates: readonly X509Certificate[]): number[] =>
    certificates.map(({ validTo }) => new Date(validTo).getTime());
  return {
    certExpiresAtMs: Math.min(...ends(chain)),
    caExpiresAtMs: Math.max(...ends(issuers.length > 0 ? issuers : authorities)),
  };
}
