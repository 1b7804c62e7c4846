/**
 * The whole request path behind a transport: authentication, authorization, dispatch, and errors as `Status`. Each
 * request is one atomic step, which is rerun if it had to wait for a webhook.
 */
import type { IncomingHttpHeaders } from 'node:http';
import type { ApiCore } from './api-core.ts';
import { CallPending } from './atomic-steps.ts';
import type { Authenticator, Credentials } from './auth/authenticator.ts';
import { requester } from './auth/impersonation.ts';
import { ReviewHandler } from './auth/review-handler.ts';
import { anonymous, type UserInfo } from './auth/user-info.ts';
import { handleMeta, type MetaContext } from './read/meta-handler.ts';
import { eventLine, InStreamError } from './read/watch-handler.ts';
import { type ApiReply, type ApiRequest, type BodyReply, type WatchReply, withWarnings } from './reply/api-reply.ts';
import { plainFormat, type ReplyFormat, statusReply } from './reply/encode-reply.ts';
import { negotiate } from './reply/negotiation.ts';
import { internalFailure, StatusError } from './reply/status-error.ts';
import { readIncludeObject } from './reply/table-view.ts';
import type { ResourceRegistry } from './resource/resource-registry.ts';
import { podConnections } from './subresources/pod-connection.ts';
import { accessTo, isTrue, type RequestInfo } from './request-info.ts';
import { handleResource } from './resource-handler.ts';

export interface IncomingRequest {
  readonly info: RequestInfo;
  readonly headers: IncomingHttpHeaders;
  readonly body: Buffer;
  readonly certificate: Credentials['certificate'];
  /** The client has disconnected, so no more work is done for it. */
  readonly isGone?: () => boolean;
}

export interface HandledRequest {
  readonly user: UserInfo;
  readonly reply: ApiReply;
}

export class ApiHandler {
  readonly #core: ApiCore;
  readonly #authenticator: Authenticator;
  readonly #meta: MetaContext;
  readonly #reviews: ReviewHandler;

  constructor(core: ApiCore, authenticator: Authenticator, meta: MetaContext) {
    this.#core = core;
    this.#authenticator = authenticator;
    this.#meta = meta;
    this.#reviews = new ReviewHandler(core, authenticator);
  }

  /**
   * Never throws or rejects for anything a client can cause; a server bug returns 500. The result is a promise only
   * when the request waits for a webhook.
   */
  handle(incoming: IncomingRequest): HandledRequest | Promise<HandledRequest> {
    return this.#core.steps.run(() => {
      const handled = this.#attempt(incoming);
      return wantsPretty(incoming) ? { ...handled, reply: indented(handled.reply) } : handled;
    });
  }

  #attempt(incoming: IncomingRequest): HandledRequest {
    let user = anonymous;
    let format = plainFormat;
    let isQueued = false;
    const { info, headers } = incoming;
    const warnings: string[] = [];
    try {
      if (incoming.isGone?.() === true) throw new StatusError(499, 'Timeout', 'the client has left');
      user = this.#authenticator.authenticate({
        authorization: headers.authorization,
        certificate: incoming.certificate,
      });
      const access = accessTo(info);
      user = requester(user, headers, this.#core.authorizer, access);
      isQueued = !podConnections.has(info.subresource ?? '');
      this.#core.authorizer.authorize(user, access);
      const request: ApiRequest = { info, headers, body: incoming.body, user, warnings };
      if (!info.isResource) return { user, reply: handleMeta(this.#meta, request) };
      format = readFormat(info, headers.accept, this.#core);
      const review = this.#reviews.handles(info)
        ? this.#core.registry.find(info.group, info.version, info.resource)
        : undefined;
      const reply =
        review === undefined
          ? handleResource(this.#core, request, format)
          : this.#reviews.handle(review, request, format);
      return { user, reply: withWarnings(reply, warnings) };
    } catch (error) {
      if (error instanceof CallPending) throw error;
      if (error instanceof InStreamError) return { user, reply: streamedError(error) };
      const failure = asStatusError(error);
      const reply = statusReply(failure, failure.code === 406 ? errorFormat(info, headers.accept, this.#core) : format);
      return { user, reply: { ...withWarnings(reply, warnings), isQueued } };
    }
  }
}

const prettyAgents = /^(?:curl|Wget|Mozilla\/5\.0)/;

/** Pretty-prints responses for curl, wget and browsers, unless the `pretty` parameter says otherwise. */
function wantsPretty({ info, headers }: IncomingRequest): boolean {
  if (info.verb === 'watch') return false;
  const pretty = info.query.get('pretty');
  return pretty === null ? prettyAgents.test(headers['user-agent'] ?? '') : isTrue(pretty);
}

function indented(reply: ApiReply): ApiReply {
  if (reply.type === 'watch' || reply.contentType !== 'application/json' || reply.body === '') return reply;
  return { ...reply, body: JSON.stringify(JSON.parse(String(reply.body)), undefined, 2) };
}

function readFormat(info: RequestInfo, accept: string | undefined, { clock, registry }: ApiCore): ReplyFormat {
  const representation = negotiate(accept, info.verb === 'watch', () => hasProtobuf(info, registry));
  const includeObject = representation.as === 'Table' ? readIncludeObject(info.query) : 'Metadata';
  return { representation, table: { nowMs: clock.nowMs(), includeObject } };
}

/** The format of a 406 error: the next best one that the client accepts. */
function errorFormat(info: RequestInfo, accept: string | undefined, { registry }: ApiCore): ReplyFormat {
  try {
    const representation = negotiate(accept, false, () => hasProtobuf(info, registry));
    return { ...plainFormat, representation: { ...representation, as: 'object' } };
  } catch {
    return plainFormat;
  }
}

/** Custom resources have no protobuf encoding. */
function hasProtobuf({ group, version, resource }: RequestInfo, registry: ResourceRegistry): boolean {
  return registry.find(group, version, resource)?.custom === undefined;
}

function asStatusError(error: unknown): StatusError {
  if (error instanceof StatusError) return error;
  return internalFailure(error instanceof Error ? error.message : String(error));
}

/** A stream of one ERROR event, which is how watches learn that their resourceVersion has expired. */
function streamedError(error: StatusError): BodyReply | WatchReply {
  return {
    type: 'body',
    status: 200,
    contentType: 'application/json',
    body: `${eventLine('ERROR', JSON.stringify(error.toStatus()))}\n`,
  };
}
