/** Parses a PKCS #10 request. Loaded for the first such request, because its library is large. */
import 'reflect-metadata';
import { Pkcs10CertificateRequest, SubjectAlternativeNameExtension } from '@peculiar/x509';

/** The requested parts of the certificate, in DER. */
export interface WantedCertificate {
  readonly subject: Uint8Array;
  readonly publicKey: Uint8Array;
  readonly names: readonly Uint8Array[];
}

export function readSigningRequest(pem: string): WantedCertificate {
  const { subjectName, publicKey, extensions } = new Pkcs10CertificateRequest(pem);
  const names = extensions.filter((extension) => extension instanceof SubjectAlternativeNameExtension);
  return {
    subject: new Uint8Array(subjectName.toArrayBuffer()),
    publicKey: new Uint8Array(publicKey.rawData),
    names: names.map(({ rawData }) => new Uint8Array(rawData)),
  };
}
