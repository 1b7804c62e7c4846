/** Adapts a pino logger, so that it receives an operator's log lines. */
import { type LogFields, type Logger } from '@k8sop/runtime';
import { redactFields } from '@k8sop/runtime/internal';

/** The methods of a pino logger that are used; every version of pino has them. */
export interface PinoLogger {
  debug(fields: LogFields, message: string): void;
  info(fields: LogFields, message: string): void;
  warn(fields: LogFields, message: string): void;
  error(fields: LogFields, message: string): void;
  child(fields: LogFields): PinoLogger;
}

/** Wraps a pino logger, such as one with the author's own transports. Errors pass through `redactError` first. */
export function pinoLogger(logger: PinoLogger): Logger {
  return {
    debug: (message, fields) => logger.debug(redactFields(fields ?? {}), message),
    info: (message, fields) => logger.info(redactFields(fields ?? {}), message),
    warn: (message, fields) => logger.warn(redactFields(fields ?? {}), message),
    error: (message, fields) => logger.error(redactFields(fields ?? {}), message),
    child: (fields) => pinoLogger(logger.child(redactFields(fields))),
  };
}
