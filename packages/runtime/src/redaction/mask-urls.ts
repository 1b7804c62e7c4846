/** Masks the credentials of the URLs in a string, in linear time. Pure. */

/** What follows a scheme, up to the end of the URL or the next scheme. */
const afterScheme = /(?<=(https?)?:\/\/)[^\s"]+?(?=[\s"]|:\/\/|$)/gi;
const secretParameter = /([?&;][\w-]{0,32}(?:password|pass|pwd|auth|jwt|secret|token|key|sig|signature)=)[^\s&"']+/gi;
/** A name and a colon that no port follows. */
const startOfPassword = /^[^:[]*:(?!\d{1,5}(?:,|$))/;

/** Masks a URL's password, an HTTP URL's user, which is often a token, and parameters such as `access_token`. */
export function maskUrls(text: string): string {
  return text
    .replaceAll(afterScheme, (address, http: string | undefined) => maskUserInfo(address, http !== undefined))
    .replaceAll(secretParameter, '$1***');
}

function maskUserInfo(address: string, isHttp: boolean): string {
  const end = endOfUserInfo(address);
  if (end === -1) return address;
  if (isHttp) return `***${address.slice(end)}`;
  const colon = address.slice(0, end).indexOf(':');
  return colon === -1 ? address : `${address.slice(0, colon)}:***${address.slice(end)}`;
}

/** The index of the `@` before the host, or -1. A password may have an unescaped `/` or `@`, which is why many a URL is in an error. */
function endOfUserInfo(address: string): number {
  const [withoutDigest = ''] = address.split(/@sha\d{3}:/, 1);
  const [authority = ''] = withoutDigest.split(/[/?#]/, 1);
  const end = authority.lastIndexOf('@');
  const endsInHost = end !== -1 && /[.:]/.test(authority.slice(end));
  return !endsInHost && startOfPassword.test(authority) ? withoutDigest.lastIndexOf('@') : end;
}
