/**
 * Sends one call until it has a response or fails permanently. It acquires a slot, credentials, a socket; it retries as
 * `retry-policy.ts` allows.
 *
 * Guarantees: at most `maxInflightRequests` concurrent requests; a fenced write checks its leadership each time it is
 * sent, on every attempt, and is aborted when the leadership ends.
 */
import { type Clock, sleep } from '../clock.ts';
import { isRuntimeError, RuntimeError } from '../errors.ts';
import type { Logger } from '../logger.ts';
import { abortReason, onAbort } from '../on-abort.ts';
import { jitter, type Random } from '../random.ts';
import { type ApiCall, describeCall, requestOf } from './api-call.ts';
import type { ClientMetrics } from './client-metrics.ts';
import type { ClusterAuth, Credentials } from './cluster-auth.ts';
import type { ConnectionPool } from './connection-pool.ts';
import { fenceCheck } from './fence-check.ts';
import { exchange, type ExchangeControl, ExchangeError, type HttpResponse, type HttpRequest } from './http-exchange.ts';
import { RequestSlots } from './request-slots.ts';
import { decideRetry, isOutcomeUnknown, maxAttempts, parseRetryAfter, type RequestFailure } from './retry-policy.ts';
import { isCertificateError, serverCertificateHint } from './server-certificate-hint.ts';
import { ServerWarnings } from './server-warnings.ts';
import { parseStatusError } from './status-body.ts';
import { isDenied, type StatusError } from './status-error.ts';

export interface RequestSenderOptions {
  readonly auth: ClusterAuth;
  readonly pool: ConnectionPool;
  readonly clock: Clock;
  readonly random: Random;
  readonly logger: Logger;
  readonly metrics: ClientMetrics;
  readonly maxInflightRequests: number;
  readonly userAgent: string;
}

type AttemptOutcome =
  | { readonly type: 'response'; readonly response: HttpResponse }
  | {
      readonly type: 'failed';
      readonly failure: RequestFailure;
      readonly error: StatusError | ExchangeError;
      readonly credentials: Credentials;
    };

/** Just below the longest string V8 can hold, which is what JSON.parse needs. */
const maxResponseBytes = 500 * 1024 * 1024;

export class RequestSender {
  readonly #options: RequestSenderOptions;
  readonly #slots: RequestSlots;
  readonly #warnings: ServerWarnings;

  constructor(options: RequestSenderOptions) {
    this.#options = options;
    this.#slots = new RequestSlots(options.maxInflightRequests);
    this.#warnings = new ServerWarnings(options.logger);
  }

  /**
   * The successful response.
   * @throws StatusError for a response that is final, RuntimeError `API_UNREACHABLE`, `WRITE_OUTCOME_UNKNOWN` or `LEADERSHIP_LOST`,
   * and the reason of `call.signal`. If that reason is a timeout, and an attempt has failed before it, the error names that failure.
   */
  async send(call: ApiCall): Promise<HttpResponse> {
    let lastFailure: StatusError | ExchangeError | undefined;
    try {
      return await this.#sendWithRetries(call, (error) => (lastFailure = error));
    } catch (error) {
      const isTimeout = error === call.signal.reason && isRuntimeError(error, 'API_UNREACHABLE');
      throw isTimeout && lastFailure !== undefined ? timeoutAfter(lastFailure, call) : error;
    }
  }

  async #sendWithRetries(call: ApiCall, onRetry: (error: StatusError | ExchangeError) => void): Promise<HttpResponse> {
    const { auth, clock, random, metrics } = this.#options;
    let refreshed = false;
    let wasUnknown = false;
    for (let attempt = 1; ; attempt++) {
      const outcome = await this.#attempt(call);
      if (outcome.type === 'response') return outcome.response;
      const { failure, error, credentials } = outcome;
      if (failure.type === 'status' && failure.code === 401 && !refreshed) {
        refreshed = true;
        if (await auth.refresh(credentials, call)) {
          attempt -= 1;
          continue;
        }
      }
      if (isCertificateError(error.cause)) auth.reload?.();
      const decision = decideRetry(
        failure,
        call.retry === false ? maxAttempts : attempt,
        call.repeatability,
        wasUnknown,
      );
      wasUnknown ||= isOutcomeUnknown(failure);
      if (decision.type === 'throw') throw finalError(decision.as, error, { call, attempt });
      onRetry(error);
      metrics.retries.inc({ method: call.method });
      const exact = failure.type === 'status' && failure.retryAfterMs !== undefined;
      await sleep(clock, exact ? decision.delayMs : jitter(random, decision.delayMs, 0.2), call);
    }
  }

  async #attempt(call: ApiCall): Promise<AttemptOutcome> {
    const { auth, clock, metrics } = this.#options;
    const queuedMs = clock.nowMs();
    const release = await this.#slots.acquire(call.signal);
    metrics.waits.observe((clock.nowMs() - queuedMs) / 1_000, { method: call.method });
    try {
      const credentials = await auth.credentials(call);
      call.signal.throwIfAborted();
      return await this.#exchange(call, credentials);
    } finally {
      release();
    }
  }

  async #exchange(call: ApiCall, credentials: Credentials): Promise<AttemptOutcome> {
    const { pool, clock, metrics } = this.#options;
    const { method } = call;
    const request = this.#request(call, credentials);
    const socket = pool.lease({ origin: request.origin, tls: credentials.tls });
    const startedMs = clock.nowMs();
    let stopWatching: (() => void) | undefined;
    try {
      const response = await exchange(socket.dispatcher, request, {
        maxBodyBytes: maxResponseBytes,
        onBody: call.openBody?.(),
        control: (control) => {
          stopWatching = this.#scheduleAbort(call, control);
        },
      });
      socket.release();
      metrics.requests.inc({ code: String(response.status), method });
      metrics.durations.observe((clock.nowMs() - startedMs) / 1_000, { method });
      this.#warnings.report(response.headers, describeCall(call));
      return this.#classify(call, response, credentials);
    } catch (error) {
      socket.discard();
      const failure = error instanceof ExchangeError ? error : new ExchangeError(true, error as Error);
      metrics.requests.inc({ code: '<error>', method });
      // A timeout: the deadline of this attempt, or the one with which an election aborts its call.
      if (isRuntimeError(failure.cause, 'API_UNREACHABLE')) pool.dropIdle();
      if (failure.sent) call.fence?.unanswered?.();
      call.signal.throwIfAborted();
      if (isRuntimeError(failure.cause, 'LEADERSHIP_LOST')) throw failure.cause;
      return { type: 'failed', failure: { type: failure.sent ? 'lost' : 'not-sent' }, error: failure, credentials };
    } finally {
      stopWatching?.();
    }
  }

  #request(call: ApiCall, credentials: Credentials): HttpRequest {
    const { clock, logger, metrics, userAgent } = this.#options;
    const request = requestOf(call, credentials, userAgent);
    const { fence, method } = call;
    if (fence === undefined) return request;
    const onLate = (lateMs: number): void => {
      metrics.lateWrites.inc({ method });
      const fields = { request: describeCall(call), fence: fence.stamp, lateMs: Math.round(lateMs * 1_000) / 1_000 };
      logger.warn('the lease expired while a write was being sent', fields);
    };
    return { ...request, ...fenceCheck(fence, clock, onLate) };
  }

  #classify(call: ApiCall, response: HttpResponse, credentials: Credentials): AttemptOutcome {
    if (response.status >= 200 && response.status < 300) return { type: 'response', response };
    const retryAfterMs = parseRetryAfter(response.headers['retry-after'], this.#options.clock.wallMs());
    const error = parseStatusError({ ...response, retryAfterMs }, describeCall(call), credentials.server);
    const failure: RequestFailure = isDenied(error)
      ? { type: 'denied' }
      : { type: 'status', code: response.status, retryAfterMs };
    if (isOutcomeUnknown(failure)) call.fence?.unanswered?.();
    return { type: 'failed', failure, error, credentials };
  }

  /**
   * Aborts the attempt at its deadline, with the caller's signal, and when its leadership ends. Returns a function that
   * cancels this.
   */
  #scheduleAbort({ signal, fence, timeoutMs }: ApiCall, control: ExchangeControl): () => void {
    const ignoreSignal = onAbort(signal, () => control.abort(abortReason(signal)));
    const ignoreFence =
      fence &&
      onAbort(fence.signal, () => {
        control.abort(new RuntimeError('LEADERSHIP_LOST', 'leadership ended while a write was in flight'));
      });
    const timer = this.#options.clock.setTimer(timeoutMs, () => {
      control.abort(new RuntimeError('API_UNREACHABLE', `no complete response within ${timeoutMs} ms`));
    });
    return () => {
      ignoreSignal();
      ignoreFence?.();
      timer.cancel();
    };
  }
}

/** Not the `StatusError` itself, because a later attempt may have been sent. */
function timeoutAfter(cause: StatusError | ExchangeError, call: ApiCall): RuntimeError {
  const problem = cause instanceof ExchangeError ? withCertificateHint(cause) : `HTTP ${cause.code}: ${cause.message}`;
  const message = `${describeCall(call)} failed, and no retry succeeded in time: ${problem}`;
  return new RuntimeError('API_UNREACHABLE', message, { cause });
}

function withCertificateHint({ message, cause }: Error): string {
  return `${message}${serverCertificateHint(cause)}`;
}

function finalError(
  as: 'status' | 'unreachable' | 'outcome-unknown',
  cause: StatusError | ExchangeError,
  { call, attempt }: { readonly call: ApiCall; readonly attempt: number },
): Error {
  const request = describeCall(call);
  switch (as) {
    case 'status':
      return cause;
    case 'unreachable': {
      const problem = withCertificateHint(cause);
      return new RuntimeError('API_UNREACHABLE', `${request} failed ${attempt} times: ${problem}`, { cause });
    }
    case 'outcome-unknown':
      return new RuntimeError(
        'WRITE_OUTCOME_UNKNOWN',
        `${request} may have been carried out, but its response was lost (${cause.message}); read the object before you retry`,
        { cause },
      );
  }
}
