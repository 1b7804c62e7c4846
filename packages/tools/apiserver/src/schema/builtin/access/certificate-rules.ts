/** certificates.k8s.io/v1 CertificateSigningRequest. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import type { Change } from '../../rules/change-checks.ts';
import {
  alwaysOneOf,
  atLeast,
  type Check,
  each,
  fields,
  oneOf,
  required,
  unique,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';

const usages = [
  'any',
  'cert sign',
  'client auth',
  'code signing',
  'content commitment',
  'crl sign',
  'data encipherment',
  'decipher only',
  'digital signature',
  'email protection',
  'encipher only',
  'ipsec end system',
  'ipsec tunnel',
  'ipsec user',
  'key agreement',
  'key encipherment',
  'microsoft sgc',
  'netscape sgc',
  'ocsp signing',
  's/mime',
  'server auth',
  'signing',
  'timestamping',
];

const pem = /^\s*-----BEGIN CERTIFICATE REQUEST-----[^-]+-----END CERTIFICATE REQUEST-----\s*$/;

/** PEM in base64. */
const request: Check = (value, at) => {
  const text = typeof value === 'string' ? Buffer.from(value, 'base64').toString('latin1') : '';
  if (!pem.test(text)) at.invalid(value ?? '', 'PEM block type must be CERTIFICATE REQUEST');
};

const signer: Check = (value, at) => {
  if (typeof value !== 'string') return;
  if (!/^[a-z0-9.-]+\.[a-z0-9-]+\/[^/]+$/.test(value)) {
    at.invalid(value, "must be a fully qualified domain and path of the form 'example.com/signer-name'");
  } else if (value === 'kubernetes.io/legacy-unknown') {
    at.invalid(value, 'the legacy signerName is not allowed via this API version');
  }
};

const decisions = ['Approved', 'Denied', 'Failed'];

const condition: Check = fields({ type: required() }, (given, at) => {
  if (decisions.includes(textAt(given, 'type'))) alwaysOneOf('True')(given['status'], at.field('status'));
});

const typesOf = (object: JsonObject): string[] =>
  objectsAt(objectAt(object, 'status'), 'conditions').map((one) => textAt(one, 'type'));

/** Approval conditions can't be removed, and Approved excludes Denied. */
const decided: Change = (now, before, at) => {
  const place = at.field('status.conditions');
  each(condition)(objectAt(now, 'status')['conditions'], place);
  const types = typesOf(now);
  for (const type of typesOf(before).filter((one) => decisions.includes(one) && !types.includes(one))) {
    place.forbidden(`updates may not remove a condition of type "${type}"`);
  }
  if (types.includes('Approved') && types.includes('Denied')) {
    place.invalid('Denied', 'Approved and Denied conditions are mutually exclusive');
  }
};

const minDetail = 'may not specify a duration less than 600 seconds (10 minutes)';

export const certificateRules: RulesByKind = {
  'certificates.k8s.io/CertificateSigningRequest': {
    create: withSpec(
      fields({
        request,
        usages: (list, at) => {
          required(each(oneOf(...usages)))(list, at);
          unique()(list, at);
        },
        signerName: required(signer),
        expirationSeconds: atLeast(600, minDetail),
      }),
    ),
    status: decided,
  },
};
