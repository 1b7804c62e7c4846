/**
 * The default `imagePullPolicy` of an image.
 *
 * @see https://kubernetes.io/docs/concepts/containers/images/#imagepullpolicy-defaulting
 */

const hostPart = String.raw`[a-zA-Z\d](?:[a-zA-Z\d-]*[a-zA-Z\d])?`;
const registry = String.raw`(?:${hostPart}(?:\.${hostPart})*|\[[a-fA-F\d:]+\])(?::\d+)?`;
const pathPart = String.raw`[a-z\d]+(?:(?:[._]|__|-+)[a-z\d]+)*`;
const anyDigest = String.raw`sha256:[a-f\d]{64}|sha384:[a-f\d]{96}|sha512:[a-f\d]{128}`;
const reference = new RegExp(
  String.raw`^(?![a-f\d]{64}$)(?:${registry}/)?${pathPart}(?:/${pathPart})*(?::(\w[\w.-]{0,127}))?(?:@(${anyDigest}))?$`,
);

/** `Always` for the tag `latest`, which is implied when there is neither tag nor digest. An invalid reference has no tag. */
export function pullPolicy(image: string): string {
  const [valid, tag, digest] = reference.exec(image) ?? [];
  return tag === 'latest' || (valid !== undefined && (tag ?? digest) === undefined) ? 'Always' : 'IfNotPresent';
}
