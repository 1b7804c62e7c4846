/** networking/v1 Ingress and IngressClass. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import { regexError, subdomainPattern, tooLongName } from '../../name-rules.ts';
import { immutable } from '../../rules/change-checks.ts';
import {
  type Check,
  each,
  fields,
  isEmpty,
  type ObjectCheck,
  oneOf,
  portNumber,
  required,
  unlessEmpty,
  withSpec,
} from '../../rules/checks.ts';
import type { RulesByKind } from '../../rules/kind-rules.ts';
import { domainPrefixedPath, isAddress, label, named, portName, segment, subdomain } from '../../rules/text-checks.ts';
import { balancerIngress } from './service-rules.ts';

const wildcardPattern = String.raw`\*\.${subdomainPattern}`;
const wildcard = new RegExp(`^${wildcardPattern}$`);

const wildcardDomain: Check = named((text) => [
  ...(text.length > 253 ? [tooLongName(253)] : []),
  ...(wildcard.test(text)
    ? []
    : [
        regexError(
          "a wildcard DNS-1123 subdomain must start with '*.', followed by a valid DNS subdomain, which must consist of lower case alphanumeric characters, '-' or '.' and end with an alphanumeric character",
          wildcardPattern,
          '*.example.com',
        ),
      ]),
]);

/** `shop.example.com`, or `*.example.com` for all of them. */
const domain: Check = (value, at) =>
  (typeof value === 'string' && value.includes('*') ? wildcardDomain : subdomain)(value, at);

const typedReference: Check = fields({ apiGroup: subdomain, kind: required(segment), name: required(segment) });

const servicePort: ObjectCheck = (backend, at) => {
  const { name, number } = objectAt(backend, 'service', 'port');
  const place = at.field('service.port');
  if (!isEmpty(name) && !isEmpty(number)) at.invalid('', 'cannot set both port name & port number');
  else if (!isEmpty(name)) portName(name, place.field('name'));
  else if (!isEmpty(number)) portNumber(number, place.field('number'));
  else at.required('port name or number is required');
};

/** networking/v1 IngressBackend: a Service or a resource that the controller supports. */
const backend: Check = fields({}, (given, at) => {
  const { resource, service } = given;
  if (resource !== undefined && service !== undefined) {
    at.invalid('', 'cannot set both resource and service backends');
  } else if (resource !== undefined) typedReference(resource, at.field('resource'));
  else if (service === undefined) at.invalid('', 'resource or service backend is required');
  else {
    required(label)(objectAt(given, 'service')['name'], at.field('service.name'));
    servicePort(given, at);
  }
});

const unclearParts = ['//', '/./', '/../', '%2f', '%2F'];
const unclearEnds = ['/..', '/.'];

/** networking/v1 HTTPIngressPath */
const httpPath: Check = fields({}, (given, at) => {
  const type = given['pathType'] ?? undefined;
  const path = textAt(given, 'path');
  const place = at.field('path');
  if (type === undefined) {
    at.field('pathType').required('pathType must be specified');
    return;
  }
  oneOf('Exact', 'ImplementationSpecific', 'Prefix')(type, at.field('pathType'));
  const isCompared = type === 'Exact' || type === 'Prefix';
  const isLoose = type === 'ImplementationSpecific' && path === '';
  if ((isCompared || type === 'ImplementationSpecific') && !path.startsWith('/') && !isLoose) {
    place.invalid(path, 'must be an absolute path');
  }
  if (isCompared) {
    for (const part of unclearParts) if (path.includes(part)) place.invalid(path, `must not contain '${part}'`);
    for (const end of unclearEnds) if (path.endsWith(end)) place.invalid(path, `cannot end with '${end}'`);
  }
  backend(given['backend'] ?? {}, at.field('backend'));
});

const rule: Check = fields({
  host: unlessEmpty((value, at) => {
    if (typeof value === 'string' && isAddress(value)) at.invalid(value, 'must be a DNS name, not an IP address');
    domain(value, at);
  }),
  http: fields({ paths: required(each(httpPath)) }),
});

const classAnnotation = 'kubernetes.io/ingress.class';

/** The annotation is the field's predecessor. */
function checkClass(ingress: JsonObject, at: Parameters<ObjectCheck>[1]): void {
  const name = objectAt(ingress, 'spec')['ingressClassName'];
  const old = objectAt(ingress, 'metadata', 'annotations')[classAnnotation];
  if (name === undefined || old === undefined || name === old) return;
  const place = at.field('annotations').field(classAnnotation);
  place.invalid(old, 'must match `ingressClassName` when both are specified');
}

/** networking/v1 IngressClassParametersReference */
const classParameters: Check = fields(
  {
    apiGroup: subdomain,
    kind: required(segment),
    name: required(segment),
    scope: required(oneOf('Cluster', 'Namespace')),
  },
  ({ scope, namespace }, at) => {
    const place = at.field('namespace');
    if (scope === 'Cluster' && namespace !== undefined) place.forbidden("`parameters.scope` is set to 'Cluster'");
    if (scope !== 'Namespace') return;
    if (namespace === undefined) place.required("`parameters.scope` is set to 'Namespace'");
    else label(namespace, place);
  },
);

export const ingressRules: RulesByKind = {
  'networking.k8s.io/Ingress': {
    object: withSpec(
      fields(
        {
          defaultBackend: backend,
          rules: each(rule),
          tls: each(fields({ hosts: each(domain), secretName: unlessEmpty(subdomain) })),
          ingressClassName: subdomain,
        },
        (spec, at) => {
          if (objectsAt(spec, 'rules').length > 0 || spec['defaultBackend'] !== undefined) return;
          at.invalid([], 'either `defaultBackend` or `rules` must be specified');
        },
      ),
    ),
    create: fields({}, checkClass),
    status: (now, _before, at) => {
      const place = at.field('status.loadBalancer.ingress');
      each(balancerIngress)(objectAt(now, 'status', 'loadBalancer')['ingress'], place);
    },
  },
  'networking.k8s.io/IngressClass': {
    object: withSpec(
      fields({
        controller: required((value, at) => {
          if (typeof value === 'string' && value.length > 250) at.tooLong(250);
          domainPrefixedPath(value, at);
        }),
        parameters: classParameters,
      }),
    ),
    update: immutable('spec.controller'),
  },
};
