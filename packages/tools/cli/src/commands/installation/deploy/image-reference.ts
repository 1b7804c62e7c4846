/**
 * The syntax of an image reference, `[REGISTRY/]PATH[:TAG][@DIGEST]`. The API server accepts any string, and the kubelet rejects an
 * invalid one only after the old pod may have stopped.
 */

const registry = /^([a-z\d]([a-z\d-]*[a-z\d])?(\.[a-z\d]([a-z\d-]*[a-z\d])?)*|\[[a-f\d:]+\])(:\d+)?$/i;
const pathPart = /^[a-z\d]+((\.|__?|-+)[a-z\d]+)*$/;

/** Returns how to correct `image`, or undefined if it is valid. */
export function imageProblem(image: string): string | undefined {
  if (image.includes('://')) return 'leave out the scheme, as in registry.example.com/my-operator';
  const [, name = '', tag, digest] = /^(.*?)(?::([^/:@]*))?(?:@(.*))?$/s.exec(image) ?? [];
  const parts = name.split('/');
  const path = parts.length > 1 && registry.test(parts[0] ?? '') ? parts.slice(1) : parts;
  if (name.length > 255 || !path.every((part) => pathPart.test(part))) {
    return 'its path has lower-case letters and digits, joined by ".", "_", "-" or "/", as in registry.example.com/team/my-operator';
  }
  if (tag !== undefined && !/^\w[\w.-]{0,127}$/.test(tag)) {
    return 'a tag has 1 to 128 letters, digits, "_", "." and "-", and does not begin with "." or "-"';
  }
  const isDigest = /^sha(256:[a-f\d]{64}|384:[a-f\d]{96}|512:[a-f\d]{128})$/.test(digest ?? '');
  return digest === undefined || isDigest ? undefined : 'a digest is sha256: and 64 hexadecimal digits';
}
