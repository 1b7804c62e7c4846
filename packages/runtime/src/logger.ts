/**
 * The structured logging interface. Messages are constant sentences; everything that varies is a field, so a log can be
 * searched by message. A pino logger satisfies it through the operator package's adapter.
 */

/** Lower-case field names; values must be JSON. `err` holds an Error. Never credentials. */
export type LogFields = Readonly<Record<string, unknown>>;

/**
 * A structured logger: a constant message, and fields for what varies. `pinoLogger` adapts pino to it. An operator passes each error
 * through `redactError` before its logger gets it.
 */
export interface Logger {
  debug(message: string, fields?: LogFields): void;
  info(message: string, fields?: LogFields): void;
  warn(message: string, fields?: LogFields): void;
  error(message: string, fields?: LogFields): void;
  /** A logger that adds `fields` to every line. */
  child(fields: LogFields): Logger;
}

/** The method of a level that a logger never shows. */
export function dropLine(): void {}

/** Drops everything. */
export const silentLogger: Logger = {
  debug: dropLine,
  info: dropLine,
  warn: dropLine,
  error: dropLine,
  child: () => silentLogger,
};

/** Whether `logger` has the method of `silentLogger` for `level`, so that nobody needs the fields of such a line. */
export function drops(logger: Logger, level: 'debug' | 'info'): boolean {
  return logger[level] === dropLine;
}
