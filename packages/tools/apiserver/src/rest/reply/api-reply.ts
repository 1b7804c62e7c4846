/** A request, and the reply that a handler returns for a transport to send. */
import type { IncomingHttpHeaders } from 'node:http';
import type { WatchStart, WatchSubject } from '../../watch/watch-hub.ts';
import type { UserInfo } from '../auth/user-info.ts';
import type { RequestInfo } from '../request-info.ts';
import { warningHeaders } from './warning-headers.ts';

export interface ApiRequest {
  readonly info: RequestInfo;
  readonly user: UserInfo;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  /** The Warning headers of the response, also of an error. Each stage of a request adds its own. */
  readonly warnings: string[];
}

export type ApiReply = BodyReply | WatchReply;

export interface BodyReply {
  readonly type: 'body';
  readonly status: number;
  readonly contentType: string | undefined;
  readonly body: string | Buffer;
  /** In addition to the headers of every response. */
  readonly headers?: readonly (readonly [name: string, value: string])[];
  /** Whether the request passed API Priority and Fairness, whose headers it then gets. @default true */
  readonly isQueued?: boolean;
}

export interface WatchReply {
  readonly type: 'watch';
  readonly contentType: string;
  readonly subject: WatchSubject;
  readonly start: WatchStart;
  readonly headers?: readonly (readonly [name: string, value: string])[];
}

export function textReply(status: number, body: string): BodyReply {
  return {
    type: 'body',
    status,
    contentType: 'text/plain; charset=utf-8',
    body,
    headers: [['x-content-type-options', 'nosniff']],
  };
}

export function pageNotFound(): BodyReply {
  return textReply(404, '404 page not found\n');
}

/** The reply with one Warning header per warning, which kubectl prints. */
export function withWarnings<Reply extends ApiReply>(reply: Reply, warnings: readonly string[]): Reply {
  if (warnings.length === 0) return reply;
  return { ...reply, headers: [...(reply.headers ?? []), ...warningHeaders(warnings)] };
}
