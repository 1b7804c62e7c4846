/**
 * The naming rules of Kubernetes. Each returns the problems in Kubernetes' wording, or none for a valid name.
 *
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/names/
 */
import { namePatterns } from '@k8sop/builders/internal/syntax';

/** Problems of a name, usually none or one. */
export type NameRule = (name: string) => string[];

const { dnsLabel: label, dnsSubdomain: subdomain, dns1035Label: label1035, qualified } = namePatterns;
const unanchored = ({ source }: RegExp): string => source.slice(1, -1);

export const subdomainPattern: string = unanchored(subdomain);

/** A format error in Kubernetes' wording: what is allowed, examples, and the pattern. */
export function regexError(text: string, pattern: string, ...examples: string[]): string {
  const shown = examples.map((example, i) => `${i === 0 ? '' : ' or '}'${example}', `).join('');
  return `${text} (e.g. ${shown}regex used for validation is '${pattern}')`;
}

const labelError = regexError(
  "a lowercase RFC 1123 label must consist of lower case alphanumeric characters or '-', and must start and end with an alphanumeric character",
  unanchored(label),
  'my-name',
  '123-abc',
);
const subdomainError = regexError(
  "a lowercase RFC 1123 subdomain must consist of lower case alphanumeric characters, '-' or '.', and must start and end with an alphanumeric character",
  subdomainPattern,
  'example.com',
);
const label1035Error = regexError(
  "a DNS-1035 label must consist of lower case alphanumeric characters or '-', start with an alphabetic character, and end with an alphanumeric character",
  unanchored(label1035),
  'my-name',
  'abc-123',
);
const qualifiedError = regexError(
  "must consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
  unanchored(qualified),
  'MyName',
  'my.name',
  '123-abc',
);
const labelValueError = regexError(
  "a valid label must be an empty string or consist of alphanumeric characters, '-', '_' or '.', and must start and end with an alphanumeric character",
  `(${unanchored(qualified)})?`,
  'MyValue',
  'my_value',
  '12345',
);

function rule(pattern: RegExp, text: string, maxLength: number): NameRule {
  return (name) => [
    ...(name.length > maxLength ? [tooLongName(maxLength)] : []),
    ...(pattern.test(name) ? [] : [text]),
  ];
}

export function tooLongName(maxLength: number): string {
  return `must be no more than ${maxLength} characters`;
}

const tooLongLabel = 'must be no more than 63 bytes';

/** One part of a host name, up to 63 characters: namespaces, containers, ports. */
export const dns1123Label: NameRule = (name) => [
  ...(name.length > 63 ? [tooLongName(63)] : []),
  ...(label.test(name) ? [] : [subdomain.test(name) ? 'must not contain dots' : labelError]),
];
/** A host name, up to 253 characters: most objects. */
export const dns1123Subdomain: NameRule = rule(subdomain, subdomainError, 253);
/** Like a label, beginning with a letter: services. */
export const dns1035Label: NameRule = rule(label1035, label1035Error, 63);

/** A kind, such as `ConfigMap`. */
export const kindName: NameRule = (name) => {
  const problems = dns1035Label(name.toLowerCase());
  return problems.length === 0 ? [] : [`may have mixed case, but should otherwise match: ${problems.join(',')}`];
};

/** A path segment: RBAC names, which may contain `:`. */
export const pathSegment: NameRule = (name) => {
  if (name === '.' || name === '..') return [`may not be '${name}'`];
  return ['/', '%'].filter((part) => name.includes(part)).map((part) => `may not contain '${part}'`);
};

/** `[prefix/]name`: keys of labels, names of finalizers. */
export const qualifiedName: NameRule = (key) => {
  const parts = key.split('/');
  if (parts.length > 2) {
    return [
      `a valid label key ${qualifiedError} with an optional DNS subdomain prefix and '/' (e.g. 'example.com/MyName')`,
    ];
  }
  const name = parts.at(-1) ?? '';
  const problems: string[] = [];
  if (parts.length === 2) {
    const prefix = parts[0] ?? '';
    if (prefix === '') problems.push('prefix part must be non-empty');
    else problems.push(...dns1123Subdomain(prefix).map((problem) => `prefix part ${problem}`));
  }
  if (name === '') problems.push('name part must be non-empty');
  else if (name.length > 63) problems.push(`name part ${tooLongLabel}`);
  if (!qualified.test(name)) problems.push(`name part ${qualifiedError}`);
  return problems;
};

export const labelValueRule: NameRule = (value) => [
  ...(value.length > 63 ? [tooLongLabel] : []),
  ...(value === '' || qualified.test(value) ? [] : [labelValueError]),
];

/** A key of a ConfigMap or Secret, usable as a file name. */
export const configMapKey: NameRule = (key) => {
  if (key === '.' || key === '..') return [`must not be '${key}'`];
  if (key.startsWith('..')) return ["must not start with '..'"];
  const problems = key.length > 253 ? [tooLongName(253)] : [];
  if (!/^[-._a-zA-Z0-9]+$/.test(key)) {
    problems.push(
      regexError(
        "a valid config key must consist of alphanumeric characters, '-', '_' or '.'",
        '[-._a-zA-Z0-9]+',
        'key.name',
        'KEY_NAME',
        'key-name',
      ),
    );
  }
  return problems;
};

/** The rule applied to the beginning of a name (`generateName`): a trailing `-` or `.` may still be followed by more. */
export function asPrefix(apply: NameRule): NameRule {
  return (prefix) => apply(prefix.length > 1 && prefix.endsWith('-') ? `${prefix.slice(0, -1)}a` : prefix);
}
