/** The message of the `missing-…` rules. */

/** Names the missing object and the two fixes. */
export function missing(kind: string, name: string): string {
  const place = kind === 'ClusterRole' ? '' : ' in this namespace';
  return `there is no ${kind} ${name}${place}; add it or declare '${kind}/${name}' external`;
}
