/** The schedule of a CronJob. */
import { parseCron } from '../syntax/cron.ts';

/** Why Kubernetes would reject `schedule`, or undefined. */
export function scheduleProblem(schedule: string): string | undefined {
  if (/TZ=/.test(schedule)) return 'a time zone does not belong here; call .timeZone()';
  const parsed = parseCron(schedule);
  return 'advice' in parsed ? parsed.advice : undefined;
}
