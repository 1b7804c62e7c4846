/** The `clientConfig` and review versions of admission and conversion webhooks. */
import { dns1035Label, dns1123Subdomain } from '../../name-rules.ts';
import { between, type Check, fields, isEmpty, type ObjectCheck, repeated, required } from '../../rules/checks.ts';
import { named } from '../../rules/text-checks.ts';

const url: Check = (value, at) => {
  const text = typeof value === 'string' ? value : '';
  const format = '; desired format: https://host[/path]';
  const [, scheme = '', rest = text] = /^([a-z][a-z\d+.-]*):(.*)$/is.exec(text) ?? [];
  const [, authority = '', query = '', fragment = ''] =
    /^(?:\/\/([^/?#]*))?[^?#]*(?:\?([^#]*))?(?:#(.*))?$/s.exec(rest) ?? [];
  const user = authority.includes('@') ? authority.slice(0, authority.lastIndexOf('@')) : '';
  const host = authority.slice(authority.lastIndexOf('@') + 1);
  if (scheme.toLowerCase() !== 'https') at.invalid(scheme, `'https' is the only allowed URL scheme${format}`);
  if (host === '') at.invalid(host, `host must be specified${format}`);
  if (user !== '') at.invalid(user, 'user information is not permitted in the URL');
  if (fragment !== '') at.invalid(fragment, 'fragments are not permitted in the URL');
  if (query !== '') at.invalid(query, 'query parameters are not permitted in the URL');
};

const path: Check = (value, at) => {
  if (typeof value !== 'string' || value === '' || value === '/') return;
  if (!value.startsWith('/')) at.invalid(value, "must start with a '/'");
  const segments = value
    .slice(1)
    .replace(/(?<=.)\/$/, '')
    .split('/');
  for (const [index, segment] of segments.entries()) {
    if (segment === '') at.invalid(value, `segment[${index}] may not be empty`);
    else for (const problem of dns1123Subdomain(segment)) at.invalid(value, `segment[${index}]: ${problem}`);
  }
};

/** Kubernetes mixes up the two names when it reports which one is missing. */
const service: ObjectCheck = (given, at) => {
  if (isEmpty(given['name'])) at.field('namespace').required();
  if (isEmpty(given['namespace'])) at.field('name').required();
  const detail = 'port is not valid: must be between 1 and 65535, inclusive';
  between(1, 65_535, detail)(given['port'], at.field('port'));
  path(given['path'], at.field('path'));
};

/** The `clientConfig` of a webhook. */
export const clientConfig: ObjectCheck = (config, at) => {
  if ((config['url'] === undefined) === (config['service'] === undefined)) {
    at.required('exactly one of url or service is required');
  } else if (config['url'] === undefined) fields({}, service)(config['service'], at.field('service'));
  else url(config['url'], at.field('url'));
};

const known = ['v1', 'v1beta1'];

/** @param missing The message when there are none. */
export function reviewVersions(missing: string = `must specify one of ${known.join(', ')}`): Check {
  return required((value, at) => {
    const list = Array.isArray(value) ? value.map(String) : [];
    const isRepeated = repeated(list);
    for (const [index, version] of list.entries()) {
      if (isRepeated[index]) at.index(index).invalid(version, 'duplicate version');
      named(dns1035Label)(version, at.index(index));
    }
    if (!list.some((version) => known.includes(version))) {
      at.invalid(list, `must include at least one of ${known.join(', ')}`);
    }
  }, missing);
}
