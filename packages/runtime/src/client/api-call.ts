/** A call to the API server, and the HTTP request that is built from it and the credentials. */
import type { Leadership } from '../leadership-gate.ts';
import type { Credentials } from './cluster-auth.ts';
import type { HttpRequest } from './http-exchange.ts';
import type { Repeatability } from './retry-policy.ts';

export interface ApiCall {
  readonly method: HttpRequest['method'];
  /** Includes the query. */
  readonly path: string;
  readonly repeatability: Repeatability;
  /** False: the first attempt is the last. @default true */
  readonly retry?: boolean | undefined;
  /** For one attempt, body included. */
  readonly timeoutMs: number;
  readonly signal: AbortSignal;
  /** The leadership that fences a write. */
  readonly fence?: Leadership | undefined;
  readonly accept?: string;
  readonly contentType?: string;
  readonly body?: string;
  /** Called before each attempt is sent. The returned function receives the body of a 2xx response, which is then not buffered. */
  readonly openBody?: () => (chunk: Buffer) => void;
}

export function requestOf(
  call: ApiCall,
  { server, headers, listHeaders }: Credentials,
  userAgent: string,
): HttpRequest {
  const end = server.indexOf('/', 'https://'.length); // end of the origin; parsing a URL for each request costs more than building its headers
  const origin = end < 0 ? server : server.slice(0, end);
  const prefix = server.slice(origin.length);
  const { method, fence, contentType, body, accept = 'application/json' } = call;
  const all: Record<string, string | readonly string[]> = {
    ...headers,
    ...listHeaders,
    accept,
    'user-agent': userAgent,
  };
  if (contentType !== undefined) all['content-type'] = contentType;
  if (fence !== undefined && fence.stamp !== '') all['k8sop-fence'] = fence.stamp;
  return { origin, path: (prefix === '/' ? '' : prefix) + call.path, method, headers: all, body };
}

/** `GET /api/v1/pods`, for errors and logs; without the query, which holds selectors and tokens. */
export function describeCall({ method, path }: Pick<ApiCall, 'method' | 'path'>): string {
  const query = path.indexOf('?');
  return `${method} ${query < 0 ? path : path.slice(0, query)}`;
}
