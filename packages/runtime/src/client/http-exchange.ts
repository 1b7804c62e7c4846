/**
 * One HTTP request over an undici dispatcher, as a promise of the whole response or as a stream of chunks. Records
 * whether a failure happened before or after the first byte was sent. It has no retries and nothing specific to
 * Kubernetes.
 */
import type { Dispatcher } from 'undici';

export interface HttpRequest {
  readonly origin: string;
  readonly path: string;
  readonly method: 'GET' | 'POST' | 'PATCH' | 'DELETE';
  /** An array is sent as one header line per value. */
  readonly headers: Readonly<Record<string, string | readonly string[]>>;
  readonly body?: string | undefined;
  /** Close the socket afterwards. @default false */
  readonly lastOnSocket?: boolean;
  /** Runs right before the request is written to its socket. When it throws, nothing is sent, and the exchange fails with the error. */
  readonly beforeWrite?: () => void;
  /** Runs right after that. When it throws, the connection is reset, and the exchange fails with the error. */
  readonly afterWrite?: () => void;
}

export type ResponseHeaders = Readonly<Record<string, string | string[] | undefined>>;

export interface HttpResponse {
  readonly status: number;
  readonly headers: ResponseHeaders;
  readonly body: Buffer;
}

/** Lets the caller abort an exchange. */
export interface ExchangeControl {
  /** Destroys the socket; the exchange fails with `reason`. */
  abort(reason: Error): void;
}

/** The exchange failed. `sent` is whether any byte of the request may have been sent. */
export class ExchangeError extends Error {
  override readonly name = 'ExchangeError';
  readonly sent: boolean;

  constructor(sent: boolean, cause: Error) {
    super(cause.message === '' ? cause.name : cause.message, { cause });
    this.sent = sent;
  }
}

interface ExchangeEvents {
  head(status: number, headers: ResponseHeaders): void;
  data(chunk: Buffer): void;
  end(): void;
  fail(error: ExchangeError): void;
}

/** Pausing stops reading from the socket, which applies backpressure to the server. */
export interface FlowControl extends ExchangeControl {
  pause(): void;
  resume(): void;
}

/** Starts the exchange; exactly one of `events.end` and `events.fail` follows. */
export function startExchange(dispatcher: Dispatcher, request: HttpRequest, events: ExchangeEvents): FlowControl {
  let controller: Dispatcher.DispatchController | undefined;
  let abortedWith: Error | undefined;
  let sent = false;
  let over = false;
  const fail = (error: Error): void => {
    if (!over) {
      over = true;
      events.fail(new ExchangeError(sent, abortedWith ?? error));
    }
  };
  /** Aborts the exchange with what `check` throws. */
  const guard = (check: () => void): void => {
    try {
      check();
    } catch (error) {
      abortedWith = error as Error;
      controller?.abort(abortedWith);
    }
  };
  const handler: Dispatcher.DispatchHandler = {
    onRequestStart: (started) => {
      controller = started;
      guard(() => {
        if (abortedWith !== undefined) throw abortedWith;
        request.beforeWrite?.();
        sent = true;
      });
      // undici writes the request as soon as this function returns, before any microtask.
      const { afterWrite } = request;
      if (sent && afterWrite !== undefined) queueMicrotask(() => guard(afterWrite));
    },
    onResponseStart: (_controller, status, headers) => {
      events.head(status, headers);
    },
    onResponseData: (_controller, chunk) => {
      if (!over) {
        events.data(chunk);
      }
    },
    onResponseEnd: () => {
      if (!over) {
        over = true;
        events.end();
      }
    },
    onResponseError: (_controller, error) => fail(error),
  };
  try {
    dispatcher.dispatch(
      {
        origin: request.origin,
        path: request.path,
        method: request.method,
        headers: request.headers as Record<string, string | string[]>,
        body: request.body ?? null,
        reset: request.lastOnSocket ?? false,
        headersTimeout: 0,
        bodyTimeout: 0,
      },
      handler,
    );
  } catch (error) {
    fail(error as Error);
  }
  return {
    pause: () => controller?.pause(),
    resume: () => controller?.resume(),
    abort: (reason) => {
      abortedWith ??= reason;
      controller?.abort(reason);
      // Not started yet: undici drops it when its turn comes; the caller need not wait for that.
      fail(reason);
    },
  };
}

/** The whole response in memory. `maxBodyBytes` bounds it. @throws ExchangeError */
export function exchange(
  dispatcher: Dispatcher,
  request: HttpRequest,
  options: {
    readonly maxBodyBytes: number;
    /** Receives the body of a 2xx response instead. */
    readonly onBody?: ((chunk: Buffer) => void) | undefined;
    readonly control?: (control: ExchangeControl) => void;
  },
): Promise<HttpResponse> {
  return new Promise((resolve, reject) => {
    const chunks: Buffer[] = [];
    let bytes = 0;
    let status = 0;
    let headers: ResponseHeaders = {};
    const control = startExchange(dispatcher, request, {
      head: (code, received) => {
        status = code;
        headers = received;
      },
      data: (chunk) => {
        if (options.onBody !== undefined && status >= 200 && status < 300) options.onBody(chunk);
        else chunks.push(chunk);
        bytes += chunk.length;
        if (bytes > options.maxBodyBytes) {
          control.abort(new RangeError(`the response exceeds ${options.maxBodyBytes} B`));
        }
      },
      end: () => {
        resolve({ status, headers, body: wholeOf(chunks) });
      },
      fail: reject,
    });
    options.control?.(control);
  });
}

/** Most responses arrive in one chunk, and concatenating would copy it. */
function wholeOf(chunks: readonly Buffer[]): Buffer {
  const [first] = chunks;
  return first !== undefined && chunks.length === 1 ? first : Buffer.concat(chunks);
}
