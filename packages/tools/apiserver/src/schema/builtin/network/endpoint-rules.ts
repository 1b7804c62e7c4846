/** core/v1 Endpoints and discovery/v1 EndpointSlice. */
import { immutable } from '../../rules/change-checks.ts';
import {
  all,
  atMostItems,
  type Check,
  each,
  fields,
  isEmpty,
  type ObjectCheck,
  oneOf,
  portNumber,
  repeated,
  required,
  unlessEmpty,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { globalAddress, isAddress, label, qualified, subdomain } from '../../rules/text-checks.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import { protocol } from './service-rules.ts';

// --- Endpoints ----------------------------------------------------------------------------------------------------

const endpointAddress: Check = fields({
  ip: (value, at) => globalAddress(value ?? '', at),
  hostname: unlessEmpty(label),
  nodeName: subdomain,
});

const endpointPort: Check = fields({
  name: unlessEmpty(label),
  port: (value, at) => portNumber(value ?? 0, at),
  protocol,
  appProtocol: qualified,
});

const subset: Check = fields(
  { addresses: each(endpointAddress), notReadyAddresses: each(endpointAddress), ports: each(endpointPort) },
  (item, at) => {
    if (isEmpty(item['addresses']) && isEmpty(item['notReadyAddresses'])) {
      at.required('must specify `addresses` or `notReadyAddresses`');
    }
    const ports = objectsAt(item, 'ports');
    for (const [index, port] of ports.entries()) {
      if (ports.length > 1 && textAt(port, 'name') === '') at.field('ports').index(index).field('name').required();
    }
  },
);

// --- EndpointSlice ------------------------------------------------------------------------------------------------

/** A zone or node that should use the endpoint. */
const hint: ObjectCheck = (endpoint, at) => {
  for (const name of ['forZones', 'forNodes']) {
    const list = objectsAt(objectAt(endpoint, 'hints'), name);
    const place = at.field('hints').field(name);
    if (list.length > 8) place.tooMany(list.length, 8);
    const names = list.map((item) => textAt(item, 'name'));
    const isRepeated = repeated(names);
    for (const [index, text] of names.entries()) {
      if (isRepeated[index]) place.index(index).field('name').duplicate(text);
      else (name === 'forZones' ? qualified : subdomain)(text, place.index(index).field('name'));
    }
  }
};

const endpoint: Check = fields(
  {
    addresses: required(atMostItems(100), 'must contain at least 1 address'),
    hostname: label,
    nodeName: subdomain,
    deprecatedTopology: atMostItems(16),
  },
  hint,
);

const fullName: Check = (value, at) => {
  subdomain(value, at);
  if (typeof value === 'string' && !value.replace(/\.$/, '').includes('.')) {
    at.invalid(value, 'should be a domain with at least two segments separated by dots');
  }
};

/** All addresses of a slice are of its one type. */
const addresses: ObjectCheck = (slice, at) => {
  const type = slice['addressType'];
  for (const [index, item] of objectsAt(slice, 'endpoints').entries()) {
    const place = at.field('endpoints').index(index).field('addresses');
    for (const [i, value] of (Array.isArray(item['addresses']) ? item['addresses'] : []).entries()) {
      if (type === 'FQDN') fullName(value, place.index(i));
      if ((type !== 'IPv4' && type !== 'IPv6') || typeof value !== 'string') continue;
      globalAddress(value, place.index(i));
      if (isAddress(value) && value.includes(':') !== (type === 'IPv6')) {
        place.invalid(value, `must be an ${type} address`);
      }
    }
  }
};

const slicePorts: ObjectCheck = (slice, at) => {
  const names = objectsAt(slice, 'ports').map((port) => textAt(port, 'name'));
  for (const [index, isRepeated] of repeated(names).entries()) {
    if (isRepeated) at.field('ports').index(index).field('name').duplicate(names[index]);
  }
};

export const endpointRules: RulesByKind = {
  Endpoints: { object: fields({ subsets: each(subset) }) },
  'discovery.k8s.io/EndpointSlice': {
    object: fields(
      {
        addressType: required(oneOf('FQDN', 'IPv4', 'IPv6')),
        endpoints: all(atMostItems(1000), each(endpoint)),
        ports: all(atMostItems(100), each(fields({ name: unlessEmpty(label), protocol, appProtocol: qualified }))),
      },
      addresses,
      slicePorts,
    ),
    update: immutable('addressType'),
  },
};
