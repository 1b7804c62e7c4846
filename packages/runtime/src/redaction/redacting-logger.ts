/** Redacts the errors of each line before another's logger gets it. */
import { dropLine, drops, type LogFields, type Logger } from '../logger.ts';
import { redactFields } from './redact-fields.ts';

export function redactingLogger(logger: Logger): Logger {
  const writerOf =
    (level: 'debug' | 'info' | 'warn' | 'error') =>
    (message: string, fields?: LogFields): void =>
      logger[level](message, fields && redactFields(fields));
  return {
    debug: drops(logger, 'debug') ? dropLine : writerOf('debug'),
    info: drops(logger, 'info') ? dropLine : writerOf('info'),
    warn: writerOf('warn'),
    error: writerOf('error'),
    child: (fields) => redactingLogger(logger.child(redactFields(fields))),
  };
}
