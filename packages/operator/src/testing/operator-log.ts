/** Keeps the newest warnings and errors of an operator, to explain why a condition was not met. */
import { type LogFields, type Logger, silentLogger } from '@k8sop/runtime';

const maxLines = 5;
/** Per line: an API server that forbids a role lists every missing permission. */
const shownChars = 1_000;

export class OperatorLog {
  readonly logger: Logger;
  /** Controllers that have logged their start. */
  leadingCount = 0;
  #newest: readonly string[] = [];

  /** Forwards every line to `next`, the logger that the operator was given. */
  constructor(next: Logger = silentLogger) {
    this.logger = this.#listen(next, {});
  }

  /** `logger`, silent once `signal` has aborted. */
  loggerUntil(signal: AbortSignal, logger: Logger = this.logger): Logger {
    const at =
      (level: 'debug' | 'info' | 'warn' | 'error') =>
      (msg: string, fields?: LogFields): void => {
        if (!signal.aborted) logger[level](msg, fields);
      };
    const child = (fields: LogFields): Logger => this.loggerUntil(signal, logger.child(fields));
    return { debug: at('debug'), info: at('info'), warn: at('warn'), error: at('error'), child };
  }

  /** As lines for a message; '' when there were none. */
  get text(): string {
    return this.#newest.map((line) => `\n  the operator logged: ${line}`).join('');
  }

  #listen(next: Logger, context: LogFields): Logger {
    const keep = (msg: string, fields: LogFields = {}): void => {
      const { reconcileId: _, attempt: __, retryInMs: ___, ...told } = { ...context, ...fields }; // they differ with each retry
      const details = JSON.stringify(told, (_key, value: unknown) =>
        value instanceof Error ? withSourceLine(value) : value,
      );
      const line = `${msg} ${details}`.slice(0, shownChars);
      this.#newest = [...this.#newest.filter((earlier) => earlier !== line), line].slice(-maxLines);
    };
    return {
      debug: (msg, fields) => next.debug(msg, fields),
      info: (msg, fields) => {
        if (msg === 'controller leads') this.leadingCount += 1;
        next.info(msg, fields);
      },
      warn: (msg, fields) => {
        keep(msg, fields);
        next.warn(msg, fields);
      },
      error: (msg, fields) => {
        keep(msg, fields);
        next.error(msg, fields);
      },
      child: (fields) => this.#listen(next.child(fields), { ...context, ...fields }),
    };
  }
}

/** The error's message, preceded by the stack frame in the author's own files that it comes from. */
function withSourceLine({ message, stack = '' }: Error): string {
  const frame = stack.split('\n').find((line) => /^ +at /.test(line) && !/node_modules|node:/.test(line));
  return frame === undefined ? message : `${frame.trim()}: ${message}`;
}
