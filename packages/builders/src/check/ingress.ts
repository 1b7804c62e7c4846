/** Ingresses: hosts, paths and backends. */
import type { Report } from '../builder-error.ts';
import type { V1IngressBackend, V1IngressRule, V1IngressSpec } from '../gen/networking.k8s.io/v1.ts';
import { isAddress } from './cidr.ts';
import { join } from './join.ts';
import { checkName, dnsLabel, subdomain } from './names.ts';
import { checkPort, checkPortNumber } from './ports.ts';

/** Reports what the API rejects in the spec of an ingress. */
export function checkIngress(spec: V1IngressSpec, report: Report): void {
  const { rules = [], tls = [], defaultBackend, ingressClassName } = spec;
  if (rules.length === 0 && defaultBackend === undefined) {
    report('MISSING_CALL', 'spec.rules', 'call .rule() or .defaultBackend()');
  }
  if (ingressClassName !== undefined) checkName(ingressClassName, subdomain, 'spec.ingressClassName', report);
  if (defaultBackend) checkBackend(defaultBackend, 'spec.defaultBackend', report);
  for (const [index, rule] of rules.entries()) checkIngressRule(rule, `spec.rules[${index}]`, report);
  for (const [index, { hosts = [], secretName }] of tls.entries()) {
    if (secretName !== undefined) checkName(secretName, subdomain, `spec.tls[${index}].secretName`, report);
    for (const [position, host] of hosts.entries()) checkHost(host, `spec.tls[${index}].hosts[${position}]`, report);
  }
}

/** Reports what the API rejects in one rule. */
export function checkIngressRule(rule: V1IngressRule, path: string, report: Report): void {
  checkRuleHost(rule, path, report);
  const paths = rule.http?.paths ?? [];
  if (rule.http && paths.length === 0)
    report('RULE_EMPTY', join(path, 'http.paths'), 'the rule has no path; call .path()');
  for (const [index, item] of paths.entries()) {
    const at = `${join(path, 'http.paths')}[${index}]`;
    const needsSlash = item.pathType !== 'ImplementationSpecific' || item.path !== undefined;
    if (needsSlash && !item.path?.startsWith('/')) {
      report('NAME', `${at}.path`, `"${item.path ?? ''}" must begin with '/'`);
    }
    if (/\/\/|\/\.\.?(\/|$)|%2f/i.test(item.path ?? '') && item.pathType !== 'ImplementationSpecific') {
      report('NAME', `${at}.path`, `"${item.path}" must not contain '//', '/./' or '/../'`);
    }
    if (item.backend) checkBackend(item.backend, `${at}.backend`, report);
  }
}

function checkRuleHost({ host = '' }: V1IngressRule, path: string, report: Report): void {
  if (host !== '') checkHost(host, join(path, 'host'), report);
  if (isAddress(host)) report('NAME', join(path, 'host'), `${host} is an IP address; use a DNS name`);
}

function checkHost(host: string, path: string, report: Report): void {
  checkName(host.startsWith('*.') ? host.slice(2) : host, subdomain, path, report);
}

function checkBackend({ service, resource }: V1IngressBackend, path: string, report: Report): void {
  if (service === undefined) {
    if (resource === undefined) report('MISSING_CALL', path, 'a backend is a service or a resource');
    return;
  }
  checkName(service.name, dnsLabel, `${path}.service.name`, report);
  const { number, name } = service.port ?? {};
  if (number !== undefined && name !== undefined) {
    report('CONFLICT', `${path}.service.port`, 'number and name exclude each other');
  }
  if (number === undefined && name === undefined)
    report('PORT', `${path}.service.port`, 'a port of the Service is required');
  if (number !== undefined) checkPortNumber(number, `${path}.service.port.number`, report);
  if (name !== undefined) checkPort(name, `${path}.service.port.name`, report);
}
