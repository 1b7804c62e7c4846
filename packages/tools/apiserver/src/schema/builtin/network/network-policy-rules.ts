/** networking/v1 NetworkPolicy, IPAddress and ServiceCIDR. */
import { containsCidr } from '@k8sop/builders/internal/syntax';
import { immutable } from '../../rules/change-checks.ts';
import {
  type Check,
  each,
  fields,
  type ObjectCheck,
  oneOf,
  required,
  unlessEmpty,
  withSpec,
} from '../../rules/checks.ts';
import type { FieldError } from '../../field-error.ts';
import type { NameRule } from '../../name-rules.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { Place } from '../../rules/place.ts';
import { address, addressRange, parseRange, port, segment, subdomain } from '../../rules/text-checks.ts';
import { textAt, textOf } from '../../../store/read-member.ts';
import { labelSelector } from '../selector-rules.ts';
import { protocol } from './service-rules.ts';

/** networking/v1 NetworkPolicyPort: one port, a range, or a name. */
const policyPort: Check = fields({ protocol, port }, ({ port: first, endPort: last }, at) => {
  if (typeof last !== 'number') return;
  const place = at.field('endPort');
  if (first === undefined) place.required('may not be specified when `port` is not specified');
  else if (typeof first === 'string') place.invalid(last, 'may not be specified when `port` is non-numeric');
  else if (Number(first) > last) place.invalid(first, 'must be greater than or equal to `port`');
  else if (last > 65_535) place.invalid(last, 'must be between 1 and 65535, inclusive');
});

/** networking/v1 IPBlock */
const block: Check = fields({ cidr: required(addressRange), except: each(addressRange) }, (given, at) => {
  const whole = parseRange(textAt(given, 'cidr'));
  const list = Array.isArray(given['except']) ? given['except'] : [];
  if (whole === undefined) return;
  for (const [index, text] of list.entries()) {
    const part = parseRange(textOf(text));
    if (part === undefined || (part.prefix > whole.prefix && containsCidr(whole, part))) continue;
    at.field('except').index(index).invalid(text, 'must be a strict subset of `cidr`');
  }
});

const peer: Check = fields(
  { podSelector: labelSelector, namespaceSelector: labelSelector, ipBlock: block },
  (given, at) => {
    const count = Object.keys(given).length;
    if (count === 0) at.required('must specify a peer');
    else if (count > 1 && given['ipBlock'] !== undefined) at.forbidden('may not specify both ipBlock and another peer');
  },
);

const policyTypes: ObjectCheck = ({ policyTypes: list }, at) => {
  const place = at.field('policyTypes');
  if (!Array.isArray(list)) return;
  if (list.length > 2) place.invalid(list, 'may not specify more than two policyTypes');
  else each(oneOf('Ingress', 'Egress'))(list, place);
};

const ipAddressName: NameRule = (name) => {
  const found: FieldError[] = [];
  address(name, Place.root(found));
  return found.map(({ detail }) => detail);
};

const serviceRanges: Check = (list, at) => {
  if (!Array.isArray(list) || list.length === 0) {
    at.required('at least one CIDR required');
    return;
  }
  if (list.length > 2) at.invalid(list, 'may only hold up to 2 values');
  else each(addressRange)(list, at);
  const [first, second] = list.map((text) => textOf(text).includes(':'));
  if (list.length === 2 && first === second) {
    at.invalid(list, 'may specify no more than one IP for each IP family, i.e 192.168.0.0/24 and 2001:db8::/96');
  }
};

export const networkPolicyRules: RulesByKind = {
  'networking.k8s.io/NetworkPolicy': {
    object: withSpec(
      fields(
        {
          podSelector: labelSelector,
          ingress: each(fields({ ports: each(policyPort), from: each(peer) })),
          egress: each(fields({ ports: each(policyPort), to: each(peer) })),
        },
        policyTypes,
      ),
    ),
  },
  'networking.k8s.io/IPAddress': {
    name: ipAddressName,
    object: withSpec(
      fields({
        parentRef: required(
          fields({
            group: unlessEmpty(subdomain),
            resource: required(segment),
            name: required(segment),
            namespace: unlessEmpty(segment),
          }),
        ),
      }),
    ),
    update: immutable('spec.parentRef'),
  },
  'networking.k8s.io/ServiceCIDR': {
    object: withSpec(fields({ cidrs: serviceRanges })),
    update: immutable('spec.cidrs'),
  },
};
