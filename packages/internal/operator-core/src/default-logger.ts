/**
 * The default logger: JSON lines on stdout as pino writes them, by pino's own serializers. All of pino would also load worker threads
 * and their transports, which take memory.
 */
import { type LogFields, type Logger } from '@k8sop/runtime';
import { redactFields, silentLogger } from '@k8sop/runtime/internal';
import serializers from 'pino-std-serializers';
import { configure } from 'safe-stable-stringify';

const levels = ['debug', 'info', 'warn', 'error'] as const;
type Level = (typeof levels)[number];

/** How many bytes a hung log collector may leave unread; later lines are dropped. */
const maxUnreadBytes = 16 * 1024 * 1024;

/**
 * Writes lines of `level` and above to stdout; times are ISO 8601, levels are words. While they are read, each line is written
 * before the call returns, so the last lines of a process that hangs or is killed are not lost. Work never waits for a reader.
 */
export function openDefaultLogger(level: string): Logger {
  const { stdout } = process;
  stdout.off('error', ignoreWriteError).on('error', ignoreWriteError);
  return loggerWith('', levels.slice(levels.indexOf(level as Level)));
}

/** The log's reader is gone, which must not crash the process. */
function ignoreWriteError(): void {}

/** `context`: the fields of all its lines, as a string. */
function loggerWith(context: string, shown: readonly Level[]): Logger {
  const writer = (level: Level): Logger[Level] => {
    if (!shown.includes(level)) return silentLogger[level]; // the runtime recognises it, and builds no fields
    return (message, fields = {}) => {
      const { stdout } = process;
      if (stdout.writableLength >= maxUnreadBytes) return;
      const head = `{"level":"${level}","time":"${new Date().toISOString()}"`;
      stdout.write(`${head}${context}${textOf(fields)},"msg":${JSON.stringify(message)}}\n`);
    };
  };
  return {
    debug: writer('debug'),
    info: writer('info'),
    warn: writer('warn'),
    error: writer('error'),
    child: (fields) => loggerWith(context + textOf(fields), shown),
  };
}

/** Such as `,"namespace":"default"`. */
function textOf(fields: LogFields): string {
  const named: LogFields = fields instanceof Error ? { err: fields } : fields;
  return Object.entries(redactFields(named))
    .map(([name, value]) => {
      const text = jsonOf(name === 'err' ? errorOf(value) : value);
      return text === undefined ? '' : `,${JSON.stringify(name)}:${text}`;
    })
    .join('');
}

/** As pino writes it, which appends the messages of all causes, unless the message has them already. */
function errorOf(error: unknown): unknown {
  const fields = serializers.err(error as Error);
  // pino lists inherited fields too, and a DOMException inherits the constants of its class, such as `TIMEOUT_ERR`.
  if (error instanceof DOMException) for (const constant of Object.keys(DOMException)) delete fields[constant];
  const { message, cause } = Object(error) as Error;
  if (cause instanceof Error) return message.includes(cause.message) ? { ...fields, message } : fields;
  return typeof cause === 'object' && cause !== null ? { ...fields, cause: diagnosisOf(cause) } : fields;
}

const diagnosisStrings = new Set(['code', 'status', 'statusText', 'reason', 'error', 'message', 'name', 'type']);

/** pino drops a cause that is not an Error. Such a cause is often the request itself, so its other strings, such as a body, are only named. */
function diagnosisOf({ omitted, ...cause }: { readonly omitted?: unknown }): object {
  const shown: Record<string, unknown> = {};
  const others = typeof omitted === 'string' ? [omitted] : [];
  for (const [name, value] of Object.entries(cause)) {
    const isDiagnosis = typeof value === 'string' ? diagnosisStrings.has(name) : typeof value !== 'object';
    if (isDiagnosis) shown[name] = value;
    else others.push(name);
  }
  return others.length === 0 ? shown : { ...shown, omitted: others.join(', ') };
}

/** For values that `JSON.stringify` rejects, such as circular references. */
const stringifySafely = configure({ circularValue: '[Circular]', maximumDepth: 5, maximumBreadth: 100 });

/** Undefined for a function, and for undefined. */
function jsonOf(value: unknown): string | undefined {
  try {
    return JSON.stringify(value);
  } catch {
    return stringifySafely(value);
  }
}
