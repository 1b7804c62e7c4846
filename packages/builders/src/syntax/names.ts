/**
 * The name formats of Kubernetes.
 *
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/names/
 */

/** The formats without their length limits. The API server quotes these expressions in its errors. */
export const namePatterns: Readonly<Record<'dnsLabel' | 'dns1035Label' | 'dnsSubdomain' | 'qualified', RegExp>> = {
  dnsLabel: /^[a-z0-9]([-a-z0-9]*[a-z0-9])?$/,
  dns1035Label: /^[a-z]([-a-z0-9]*[a-z0-9])?$/,
  dnsSubdomain: /^[a-z0-9]([-a-z0-9]*[a-z0-9])?(\.[a-z0-9]([-a-z0-9]*[a-z0-9])?)*$/,
  /** A label value that is not empty, or a label key without its prefix. */
  qualified: /^([A-Za-z0-9][-A-Za-z0-9_.]*)?[A-Za-z0-9]$/,
};

/** Whether `name` is an RFC 1123 label, as the names of namespaces and containers are. */
export function isDnsLabel(name: string): boolean {
  return name.length <= 63 && namePatterns.dnsLabel.test(name);
}

/** Whether `name` is an RFC 1035 label: an RFC 1123 label that starts with a letter. */
export function isDns1035Label(name: string): boolean {
  return name.length <= 63 && namePatterns.dns1035Label.test(name);
}

/** Whether `name` is an RFC 1123 subdomain, as the names of most objects are. */
export function isDnsSubdomain(name: string): boolean {
  return name.length <= 253 && namePatterns.dnsSubdomain.test(name);
}

/** Whether `key` is `[prefix/]name`, as label keys and finalizers are. */
export function isQualifiedName(key: string): boolean {
  const slash = key.indexOf('/');
  const name = key.slice(slash + 1);
  return (slash < 0 || isDnsSubdomain(key.slice(0, slash))) && name.length <= 63 && namePatterns.qualified.test(name);
}
