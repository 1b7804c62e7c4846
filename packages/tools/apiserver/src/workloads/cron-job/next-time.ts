/** The next time of a cron schedule in its time zone. */
import { type CronFields, parseCron } from '@k8sop/builders/internal/syntax';

const minuteMs = 60_000;
const hourMs = 60 * minuteMs;
/** A schedule with no time within this span has none at all, such as one for 30 February. */
const farthestMs = 5 * 366 * 24 * hourMs;

/** The first time after `afterMs`; `undefined` when there is none. @param timeZone An IANA name. */
export function nextTime(schedule: string, afterMs: number, timeZone: string): number | undefined {
  const times = parseCron(schedule);
  if ('problem' in times) return undefined;
  if ('everyMs' in times) return Math.floor(afterMs / 1000) * 1000 + times.everyMs;
  const wallClock = wallClockOf(timeZone);
  let atMs = (Math.floor(afterMs / minuteMs) + 1) * minuteMs;
  while (atMs - afterMs < farthestMs) {
    const wall = wallClock(atMs);
    if (!isDay(times, wall)) {
      atMs += Math.max(23 - wall.hour, 0) * hourMs + (60 - wall.minute) * minuteMs; // never beyond the next midnight
    } else if (!times.hours.values.has(wall.hour)) atMs += (60 - wall.minute) * minuteMs;
    else if (times.minutes.values.has(wall.minute)) return atMs;
    else atMs += minuteMs;
  }
  return undefined;
}

interface WallClock {
  readonly minute: number;
  readonly hour: number;
  readonly day: number;
  readonly month: number;
  /** 0 is Sunday. */
  readonly weekday: number;
}

/** If both the day of the month and the day of the week are restricted, either may match. */
function isDay({ days, months, weekdays }: CronFields, wall: WallClock): boolean {
  if (!months.values.has(wall.month)) return false;
  const [isDayOfMonth, isDayOfWeek] = [days.values.has(wall.day), weekdays.values.has(wall.weekday)];
  return days.isAny || weekdays.isAny ? isDayOfMonth && isDayOfWeek : isDayOfMonth || isDayOfWeek;
}

/** Throws RangeError for a time zone that doesn't exist. */
function wallClockOf(timeZone: string): (ms: number) => WallClock {
  const format = new Intl.DateTimeFormat('en-US', {
    timeZone,
    hourCycle: 'h23',
    year: 'numeric',
    month: 'numeric',
    day: 'numeric',
    hour: 'numeric',
    minute: 'numeric',
  });
  return (ms) => {
    const parts = new Map(format.formatToParts(ms).map(({ type, value }) => [type, Number(value)]));
    const part = (name: Intl.DateTimeFormatPartTypes): number => parts.get(name) ?? 0;
    const [month, day] = [part('month'), part('day')];
    const weekday = new Date(Date.UTC(part('year'), month - 1, day)).getUTCDay();
    return { minute: part('minute'), hour: part('hour'), day, month, weekday };
  };
}
