/**
 * Opens one watch on a socket of its own. Resolves with the stream of its events once the server has accepted it; the stream then
 * lives until the server, the caller or an error ends it. Reconnecting is up to the caller.
 */
import type { Clock } from '../clock.ts';
import { RuntimeError } from '../errors.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { abortReason, onAbort } from '../on-abort.ts';
import { type ApiCall, describeCall, requestOf } from './api-call.ts';
import type { ClientMetrics } from './client-metrics.ts';
import type { ClusterAuth, Credentials } from './cluster-auth.ts';
import type { ConnectionPool } from './connection-pool.ts';
import { type FlowControl, type HttpResponse, startExchange } from './http-exchange.ts';
import { HttpWatchStream, type HttpWatchStreamOptions } from './http-watch-stream.ts';
import { parseRetryAfter } from './retry-policy.ts';
import { isCertificateError, serverCertificateHint } from './server-certificate-hint.ts';
import { parseStatusError } from './status-body.ts';
import { isStatusError } from './status-error.ts';

export interface WatchOpenerOptions {
  readonly auth: ClusterAuth;
  readonly pool: ConnectionPool;
  readonly clock: Clock;
  readonly metrics: ClientMetrics;
  readonly userAgent: string;
}

/** How long to wait for the response headers. */
const headTimeoutMs = 30_000;

export class WatchOpener {
  readonly #options: WatchOpenerOptions;

  constructor(options: WatchOpenerOptions) {
    this.#options = options;
  }

  /** @throws StatusError when the server rejects it, RuntimeError `API_UNREACHABLE`, and the reason of `call.signal`. */
  async open<T extends KubeObject>(call: ApiCall, stream: HttpWatchStreamOptions<T>): Promise<HttpWatchStream<T>> {
    const { auth } = this.#options;
    const credentials = await auth.credentials(call);
    try {
      return await this.#open(call, credentials, stream);
    } catch (error) {
      if (!isStatusError(error, 401) || !(await auth.refresh(credentials, call))) throw error;
      return await this.#open(call, await auth.credentials(call), stream);
    }
  }

  #open<T extends KubeObject>(
    call: ApiCall,
    credentials: Credentials,
    options: HttpWatchStreamOptions<T>,
  ): Promise<HttpWatchStream<T>> {
    const { pool, clock, metrics, userAgent } = this.#options;
    const { signal } = call;
    signal.throwIfAborted();
    const stream = new HttpWatchStream<T>(options);
    const request = { ...requestOf(call, credentials, userAgent), lastOnSocket: true };
    const dispatcher = pool.watchDispatcher({ origin: request.origin, tls: credentials.tls });
    return new Promise((resolve, reject) => {
      let rejection: Omit<HttpResponse, 'body'> | undefined;
      const rejectionBody: Buffer[] = [];
      let flow: FlowControl | undefined;
      const headTimer = clock.setTimer(headTimeoutMs, () => {
        flow?.abort(new Error(`no response to a watch within ${headTimeoutMs} ms`));
      });
      const ignoreSignal = onAbort(signal, () => flow?.abort(abortReason(signal)));
      const settle = (): void => {
        headTimer.cancel();
        ignoreSignal();
      };
      flow = startExchange(dispatcher, request, {
        head: (status, headers) => {
          headTimer.cancel();
          metrics.requests.inc({ code: String(status), method: 'GET' });
          if (status === 200) resolve(stream);
          else rejection = { status, headers };
        },
        data: (chunk) => (rejection === undefined ? stream.receive(chunk) : void rejectionBody.push(chunk)),
        end: () => {
          settle();
          stream.finish();
          if (rejection === undefined) return;
          const retryAfterMs = parseRetryAfter(rejection.headers['retry-after'], clock.wallMs());
          const response = { ...rejection, body: Buffer.concat(rejectionBody), retryAfterMs };
          reject(parseStatusError(response, describeCall(call), credentials.server));
        },
        fail: (error) => {
          settle();
          if (isCertificateError(error.cause)) this.#options.auth.reload?.();
          const problem = `watch: ${error.message}${serverCertificateHint(error.cause)}`;
          const reason = signal.aborted
            ? abortReason(signal)
            : new RuntimeError('API_UNREACHABLE', problem, { cause: error });
          stream.fail(signal.aborted ? reason : error);
          reject(reason);
        },
      });
      stream.attach(flow);
    });
  }
}
