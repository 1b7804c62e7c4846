/** Continue tokens of paged lists: base64url of `{"v":"meta.k8s.io/v1","rv":N,"start":"key\u0000"}`. */
import { badRequest } from '../reply/status-error.ts';

export interface ContinueToken {
  /** The revision that all pages show; -1 means the current one. */
  readonly revision: number;
  /** The first key that may be on the next page, relative to the listed namespace. */
  readonly start: string;
}

export function encodeContinue(revision: number, start: string): string {
  const json = JSON.stringify({ v: 'meta.k8s.io/v1', rv: revision, start: `/${start}` });
  return Buffer.from(json).toString('base64url');
}

/** @throws StatusError 400 for a malformed token. */
export function decodeContinue(token: string): ContinueToken {
  if (!/^[\w-]+$/.test(token)) throw invalidToken('illegal base64 data at input byte 0');
  const text = Buffer.from(token, 'base64url').toString('latin1');
  let parsed: { v?: unknown; rv?: unknown; start?: unknown };
  try {
    parsed = JSON.parse(text) as typeof parsed;
  } catch (error) {
    throw invalidToken((error as SyntaxError).message);
  }
  if (parsed?.v !== 'meta.k8s.io/v1')
    throw invalidToken(`server does not recognize this encoded version "${JSON.stringify(parsed?.v)}"`);
  if (typeof parsed.rv !== 'number' || parsed.rv === 0) {
    throw invalidToken('incorrect encoded start resourceVersion (version meta.k8s.io/v1)');
  }
  if (typeof parsed.start !== 'string' || parsed.start === '') {
    throw invalidToken('encoded start key missing from continue token (version meta.k8s.io/v1)');
  }
  const start = Buffer.from(parsed.start, 'latin1').toString('utf8');
  return { revision: parsed.rv, start: start.startsWith('/') ? start.slice(1) : start };
}

function invalidToken(detail: string): Error {
  return badRequest(`invalid continue token: continue key is not valid: ${detail}`);
}
