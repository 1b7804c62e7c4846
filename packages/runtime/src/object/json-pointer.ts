/** The JSON pointer (RFC 6901) of a path, as in `/metadata/labels/example.com~1tier`. */
export function pointerTo(path: readonly string[]): string {
  return path.map((name) => `/${name.replaceAll('~', '~0').replaceAll('/', '~1')}`).join('');
}
