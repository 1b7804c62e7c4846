import { describe, expect, it } from 'vitest';
import { diallingProblem, handshakeProblem } from './tls-problem.ts';

describe('a failed handshake with a node is reported with the fix', () => {
  it.each([
    ['Error: certificate has expired', /has expired: renew it there/],
    ['Error: certificate is not yet valid', /compare the clocks/],
    ['Error: self-signed certificate in certificate chain', /untrusted CA: add its CA to caFile/],
    ['Error: unable to verify the first certificate', /untrusted CA/],
    ['error:0A00010B:SSL routines:tls_validate_record_header:wrong version number', /uses plaintext/],
    ['SSL routines:ssl3_read_bytes:tlsv13 alert certificate required', /this node presented none/],
    ['SSL routines:ssl3_read_bytes:tlsv1 alert unknown ca', /does not trust our certificate/],
    [
      "Error [ERR_TLS_CERT_ALTNAME_INVALID]: Hostname/IP does not match certificate's altnames: Host: op-1.op. is not in the cert's altnames: DNS:op-2.op. Resolution note: ",
      /presents a certificate for DNS:op-2\.op: issue one for op-1\.op/,
    ],
  ])('%s', (details, says) => {
    expect(diallingProblem(`No connection established. Last error: ${details}`)).toMatch(says);
  });

  it.each(['connect ECONNREFUSED 10.0.0.7:8080', 'Failed to connect', 'read ECONNRESET'])(
    '%s is not a TLS problem',
    (details) => {
      expect(diallingProblem(`No connection established. Last error: ${details}`)).toBeUndefined();
    },
  );
});

describe('a failed handshake of a client is reported with the fix', () => {
  it.each([
    ['CERT_HAS_EXPIRED', /has expired: renew it there/],
    ['CERT_NOT_YET_VALID', /compare the clocks/],
    ['ERR_SSL_PEER_DID_NOT_RETURN_A_CERTIFICATE', /presents no certificate: use mtls there too/],
    ['UNABLE_TO_VERIFY_LEAF_SIGNATURE', /untrusted CA: add its CA to caFile/],
    ['ERR_SSL_WRONG_VERSION_NUMBER', /uses plaintext and this node uses TLS/],
    ['ERR_SSL_HTTP_REQUEST', /uses plaintext and this node uses TLS/],
    ['ERR_SSL_TLSV1_ALERT_UNKNOWN_CA', /does not trust our certificate/],
    ['ERR_SSL_SSLV3_ALERT_CERTIFICATE_EXPIRED', /our certificate has expired: renew it here/],
    ['ERR_SSL_SOMETHING_NEW', /failed the handshake: ERR_SSL_SOMETHING_NEW/],
  ])('%s', (code, says) => {
    expect(handshakeProblem(code, 'text of OpenSSL')).toMatch(says);
  });

  it('a client that only disconnects, like a TCP probe, is not a problem', () => {
    expect(handshakeProblem('ECONNRESET', 'socket hang up')).toBeUndefined();
  });
});
