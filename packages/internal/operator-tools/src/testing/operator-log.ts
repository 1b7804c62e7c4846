/** Keeps the newest reconciles, warnings and errors of an operator, to explain why a condition was not met. */
import { type LogFields, type Logger } from '@k8sop/runtime';
import { redactFields, silentLogger } from '@k8sop/runtime/internal';

const maxLines = 5;
const maxReconciles = 5;
/** Per line: an API server that forbids a role lists every missing permission. */
const shownChars = 1_000;
/** Fields that differ with each retry. */
const ofOneReconcile = new Set(['reconcileId', 'attempt', 'retryInMs']);
const ofOneReport = new Set([...ofOneReconcile, 'durationMs', 'triggers', 'outcome', 'changes']);

/** The fields with which the runtime logs the report of a reconcile. */
interface ReconcileLine {
  readonly key: string;
  readonly outcome: string;
  readonly failedIn?: string;
  readonly triggers: readonly string[];
  readonly notFound?: readonly string[];
  readonly changes?: readonly string[];
  readonly left?: readonly string[];
}

export class OperatorLog {
  readonly logger: Logger;
  /** Controllers that have logged their start. */
  leadingCount = 0;
  /** Called with each line that has a warning's code. */
  onCoded: ((code: string, line: string) => void) | undefined;
  /** Called with each line of the level `error`. */
  onError: ((msg: string, fields: LogFields) => void) | undefined;
  #newest: readonly string[] = [];
  #reconciles: readonly ReconcileLine[] = [];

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

  /** The warnings and errors as lines for a message; '' when there were none. */
  get text(): string {
    return this.#newest.map((line) => `\n  the operator logged: ${line}`).join('');
  }

  /** `text`, and the last reconciles with their triggers and changes: the end of a message about a timeout. */
  get textWithReconciles(): string {
    const reconciles = this.#reconciles.map((line) => `\n    ${describeReconcile(line).slice(0, shownChars)}`);
    return reconciles.length === 0 ? this.text : `${this.text}\n  the last reconciles:${reconciles.join('')}`;
  }

  #keepReconcile(fields: LogFields | undefined): void {
    if (!isReport(fields)) return;
    this.#reconciles = [...this.#reconciles, fields as unknown as ReconcileLine].slice(-maxReconciles);
  }

  #passOnCoded(msg: string, fields: LogFields | undefined): void {
    const code = fields?.['code'];
    if (typeof code !== 'string' || !code.startsWith('K8SOP_')) return;
    this.onCoded?.(String(code), describeLine(msg, { ...fields, code: undefined }));
  }

  #listen(next: Logger, context: LogFields): Logger {
    const keep = (msg: string, fields: LogFields = {}): void => {
      this.#keepReconcile(fields);
      this.#passOnCoded(msg, fields);
      const line = describeLine(msg, fields, context);
      this.#newest = [...this.#newest.filter((earlier) => earlier !== line), line].slice(-maxLines);
    };
    return {
      debug: (msg, fields) => {
        this.#keepReconcile(fields);
        this.#passOnCoded(msg, fields);
        next.debug(msg, fields);
      },
      info: (msg, fields) => {
        this.#keepReconcile(fields);
        if (msg === 'controller leads') this.leadingCount += 1;
        next.info(msg, fields);
      },
      warn: (msg, fields) => {
        keep(msg, fields);
        next.warn(msg, fields);
      },
      error: (msg, fields) => {
        keep(msg, fields);
        this.onError?.(msg, fields ?? {});
        next.error(msg, fields);
      },
      child: (fields) => this.#listen(next.child(fields), { ...context, ...fields }),
    };
  }
}

function describeLine(msg: string, fields: LogFields, context: LogFields = {}): string {
  const passing = isReport(fields) ? ofOneReport : ofOneReconcile;
  const lasting = Object.entries(redactFields({ ...context, ...fields })).filter(([name]) => !passing.has(name));
  const details = JSON.stringify(Object.fromEntries(lasting), (_key, value: unknown) =>
    value instanceof Error ? withSourceLine(value) : value,
  );
  return `${msg} ${details}`.slice(0, shownChars);
}

/** A line of `ctx.log` may have fields of the same names, but it gets its `reconcileId` from its logger. */
function isReport(fields: LogFields = {}): boolean {
  return 'reconcileId' in fields && 'outcome' in fields && Array.isArray(fields['triggers']);
}

function describeReconcile({
  key,
  outcome,
  failedIn,
  triggers,
  changes = ['no change'],
  notFound,
  left = [],
}: ReconcileLine): string {
  const result = failedIn === undefined ? outcome : `${outcome} in ${failedIn}`;
  // "failed, because it was created" would read as the cause of the failure.
  const because = outcome === 'reconciled' ? ', because' : '; it ran because';
  const reads = notFound === undefined ? [] : [`not found: ${notFound.join(', ')}`];
  return `${key} ${result}${because} ${triggers.join(' and ')}: ${[...changes, ...left.map((object) => `left ${object}`), ...reads].join('; ')}`;
}

/** The error's message, preceded by the stack frame in the author's own files that it comes from. */
export function withSourceLine({ message, stack = '' }: Error): string {
  const frame = stack.split('\n').find((line) => /^ +at .*:\d+/.test(line) && !/node_modules|node:/.test(line));
  return frame === undefined ? message : `${frame.trim()}: ${message}`;
}
