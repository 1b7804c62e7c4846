/** Runs the cases of a check to their end, shows its progress, and throws their alarms as one error, grouped by cause. */
import { RuntimeError } from '@k8sop/runtime';

/** The failure of one case. */
export class Alarm extends RuntimeError {
  /** Alarms with equal causes are shown once. */
  readonly causes: readonly string[];

  constructor(causes: readonly string[], ...error: ConstructorParameters<typeof RuntimeError>) {
    super(...error);
    this.causes = causes;
  }
}

export interface Cases<T> {
  /** Such as `checkSpecs`. */
  readonly check: string;
  readonly cases: readonly T[];
  readonly nameOf: (one: T) => string;
  /** Throws an `Alarm` to fail only this case. */
  readonly run: (one: T, hasFailed: boolean) => Promise<void>;
}

const progressMs = 10_000;
const maxShownNames = 8;

/** @throws RuntimeError with the code, the details and the cause of the first alarm, and the messages of all */
export async function runCases<T>(
  { check, cases, nameOf, run }: Cases<T>,
  startMs: number,
  nowMs: () => number = () => performance.now(),
): Promise<void> {
  const alarms: { readonly name: string; readonly alarm: Alarm }[] = [];
  const stop: string[] = [];
  let shownMs = startMs;
  for (const [index, one] of cases.entries()) {
    if (nowMs() - shownMs >= progressMs) {
      shownMs = nowMs();
      process.stderr.write(`${check}: ${index} of ${cases.length} done, ${alarms.length} failed\n`);
    }
    try {
      await run(one, alarms.length > 0);
    } catch (error) {
      if (error instanceof Alarm) alarms.push({ name: nameOf(one), alarm: error });
      else if (alarms.length === 0) throw error;
      else stop.push(`The check stopped at ${nameOf(one)}: ${String(error)}`);
      if (stop.length > 0) break;
    }
  }
  const first = alarms[0]?.alarm;
  if (first === undefined) return;
  const groups = [...Map.groupBy(alarms, ({ alarm }) => JSON.stringify(alarm.causes)).values()].map(
    ([shown, ...rest]) => {
      const names = [...new Set(rest.map(({ name }) => name))].filter((name) => name !== shown?.name);
      const more = names.length > maxShownNames ? ` and ${names.length - maxShownNames} more` : '';
      const same = names.length === 0 ? '' : `\nThe same with: ${names.slice(0, maxShownNames).join(', ')}${more}`;
      return `${shown?.alarm.message}${same}`;
    },
  );
  throw new RuntimeError(first.code, [...groups, ...stop].join('\n\n'), { details: first.details, cause: first.cause });
}
