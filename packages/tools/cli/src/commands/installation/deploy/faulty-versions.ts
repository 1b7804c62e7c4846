/** The releases of Kubernetes whose server-side apply turns a `null` into `{}`. */

/** The warning for a server version such as `v1.36.2-eks-1`; undefined if that release does not have the fault. */
export function faultyVersionAdvice(version = ''): string | undefined {
  const [, release] = /^v?(1\.36\.[0-2])(?!\d)/.exec(version) ?? [];
  if (release === undefined) return undefined;
  const fault = 'can reject a null in a built-in child with 422, and onImmutable then replaces that child';
  return `Kubernetes ${release} ${fault}; upgrade the cluster to 1.36.3 or later, and until then omit such a field instead of setting null`;
}
