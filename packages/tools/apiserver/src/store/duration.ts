/** Parses duration strings. */

const unitMs: Readonly<Record<string, number>> = { ms: 1, s: 1000, m: 60_000, h: 3_600_000 };

/** Milliseconds, or a string such as `250ms`, `30s`, `5m`, `1h`. Throws RangeError for other strings. */
export function parseDuration(given: number | string): number {
  if (typeof given === 'number') return given;
  const match = /^(?<amount>\d+(?:\.\d+)?)(?<unit>ms|s|m|h)$/.exec(given);
  if (match?.groups === undefined) throw new RangeError(`duration "${given}" is not like 250ms, 30s, 5m or 1h`);
  return Number(match.groups['amount']) * (unitMs[match.groups['unit'] ?? 'ms'] ?? 1);
}
