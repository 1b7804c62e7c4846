/**
 * Cron schedules as Kubernetes parses them: five fields, or a macro such as `@daily` or `@every 1h`.
 *
 * @see https://kubernetes.io/docs/concepts/workloads/controllers/cron-jobs/#schedule-syntax
 */

/** One field of a schedule. */
export interface CronField {
  readonly values: ReadonlySet<number>;
  /** The field was `*` or `?`. */
  readonly isAny: boolean;
}

/** The five fields of a schedule. */
export interface CronFields {
  readonly minutes: CronField;
  readonly hours: CronField;
  readonly days: CronField;
  /** 1 is January. */
  readonly months: CronField;
  /** 0 is Sunday. */
  readonly weekdays: CronField;
}

/** A valid schedule. */
export type CronSchedule = CronFields | { readonly everyMs: number };

/** Why a schedule is invalid. */
export interface CronProblem {
  /** The API server's wording. */
  readonly problem: string;
  /** Names the field and its valid values. */
  readonly advice: string;
}

interface Bounds {
  readonly name: string;
  readonly min: number;
  readonly max: number;
  /** Names of the values, starting at `min`. */
  readonly words?: string;
}

const bounds: Readonly<Record<keyof CronFields, Bounds>> = {
  minutes: { name: 'minute', min: 0, max: 59 },
  hours: { name: 'hour', min: 0, max: 23 },
  days: { name: 'day of month', min: 1, max: 31 },
  months: { name: 'month', min: 1, max: 12, words: 'jan feb mar apr may jun jul aug sep oct nov dec' },
  weekdays: { name: 'day of week', min: 0, max: 6, words: 'sun mon tue wed thu fri sat' },
};

const macros: Readonly<Record<string, string>> = {
  '@yearly': '0 0 1 1 *',
  '@annually': '0 0 1 1 *',
  '@monthly': '0 0 1 * *',
  '@weekly': '0 0 * * 0',
  '@daily': '0 0 * * *',
  '@midnight': '0 0 * * *',
  '@hourly': '0 * * * *',
};

const unitMs: Readonly<Record<string, number>> = { ns: 1e-6, us: 1e-3, ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Parses a schedule that has no `TZ=` prefix. */
export function parseCron(schedule: string): CronSchedule | CronProblem {
  if (schedule.startsWith('@')) return parseMacro(schedule);
  const parts = schedule.match(/\S+/g) ?? [];
  if (parts.length !== 5) {
    return {
      problem: `expected exactly 5 fields, found ${parts.length}: [${parts.join(' ')}]`,
      advice: `five fields are needed, found ${parts.length}`,
    };
  }
  const fields: Record<string, CronField> = {};
  for (const [index, [key, limits]] of Object.entries(bounds).entries()) {
    const part = parts[index] ?? '';
    const values = new Set<number>();
    for (const range of part.split(',')) {
      const parsed = parseRange(range, limits);
      if ('problem' in parsed) return parsed;
      for (const value of parsed) values.add(value);
    }
    fields[key] = { values, isAny: part === '*' || part === '?' };
  }
  return fields as Record<keyof CronFields, CronField>;
}

function parseMacro(schedule: string): CronSchedule | CronProblem {
  const fields = macros[schedule];
  if (fields !== undefined) return parseCron(fields);
  if (!/^@every (\d+(\.\d+)?(ns|us|ms|s|m|h))+$/.test(schedule)) {
    const advice = `there is no such macro; use one of ${Object.keys(macros).join(', ')}`;
    return { problem: `unrecognized descriptor: ${schedule}`, advice };
  }
  let everyMs = 0;
  for (const [, amount, unit = ''] of schedule.matchAll(/([\d.]+)([a-z]+)/g)) {
    everyMs += Number(amount) * (unitMs[unit] ?? 0);
  }
  return { everyMs: Math.max(everyMs, 1000) };
}

/** The values of `5`, `1-5`, `5/15` or `mon-fri/2`. */
function parseRange(range: string, { name, min, max, words }: Bounds): number[] | CronProblem {
  const invalid = (problem: string, advice = `must be ${min}-${max}`): CronProblem => ({
    problem,
    advice: `${name} ${advice}`,
  });
  const malformed = `"${range}" is not a value, range, list or step`;
  const valueOf = (text: string): number => {
    const index = words?.split(' ').indexOf(text.toLowerCase()) ?? -1;
    return index >= 0 ? index + min : /^\d+$/.test(text) ? Number(text) : Number.NaN;
  };
  const [ends = '', step, ...slashes] = range.split('/');
  if (slashes.length > 0) return invalid(`too many slashes: ${range}`, malformed);
  if (step !== undefined && !/^\d+$/.test(step)) return invalid(notAnInteger(step), malformed);
  const stride = Number(step ?? 1);
  if (stride === 0) return invalid(`step of range should be a positive number: ${range}`, 'step must be at least 1');
  const [low = '', high = step === undefined ? low : `${max}`, ...hyphens] =
    ends === '*' || ends === '?' ? [`${min}`, `${max}`] : ends.split('-');
  if (hyphens.length > 0) return invalid(`too many hyphens: ${range}`, malformed);
  const [start, end] = [valueOf(low), valueOf(high)];
  if (Number.isNaN(start + end)) return invalid(notAnInteger(Number.isNaN(start) ? low : high));
  if (start < min) return invalid(`beginning of range (${start}) below minimum (${min}): ${range}`);
  if (end > max) return invalid(`end of range (${end}) above maximum (${max}): ${range}`);
  if (start > end) {
    const problem = `beginning of range (${start}) beyond end of range (${end}): ${range}`;
    return start > max ? invalid(problem) : invalid(problem, `range ${range} runs backwards`);
  }
  return Array.from({ length: Math.floor((end - start) / stride) + 1 }, (_, index) => start + index * stride);
}

function notAnInteger(text: string): string {
  return `failed to parse int from ${text}: strconv.Atoi: parsing ${JSON.stringify(text)}: invalid syntax`;
}
