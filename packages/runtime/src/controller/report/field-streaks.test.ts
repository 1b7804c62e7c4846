import { describe, expect, it } from 'vitest';
import type { Trigger } from '../../queue/trigger.ts';
import { seededRandom } from '../../random.ts';
import { childLoopOf, nextChildStreaks, type Reconcile, type Streak } from './field-streaks.ts';

const startMs = Date.UTC(2030, 0, 1);
const web = { apiVersion: 'apps/v1', kind: 'Deployment', namespace: 'default', name: 'web' };
const child: Trigger = { ...web, reason: 'owned' };
const sibling: Trigger = { ...child, name: 'db' };
const pod: Trigger = { reason: 'watched', kind: 'Pod', namespace: 'default', name: 'web-0' };
const route: Trigger = { ...pod, kind: 'HTTPRoute', name: 'web' };
const timer: Trigger = { reason: 'requeue' };

const values = {
  'an ISO time': (step: number) => new Date(startMs + step * 1_000).toISOString(),
  'a time with milliseconds': (step: number) => new Date(startMs + step * 1_000 + 7).toISOString(),
  'a Unix time': (step: number) => `at ${startMs / 1_000 + step}`,
  'an order': (step: number) =>
    [
      ['a', 'b'],
      ['b', 'a'],
    ][step % 2],
  'a string': (step: number) => `step-${step}`,
  'a resourceVersion': (step: number) => `${4_000_000_000 + step}`,
  'a number': (step: number) => startMs + step,
  'a count': (step: number) => step,
};

interface Series {
  readonly value: keyof typeof values;
  readonly triggers?: readonly Trigger[];
  /** Whether a reconcile that changes nothing follows each change. */
  readonly pauses?: boolean;
  /** How long after the change that reconcile begins. */
  readonly pauseAfterMs?: number;
  readonly everyMs?: number;
  /** A second field of the same object, which changes along with the first. */
  readonly along?: keyof typeof values;
}

function reconcilesOf(path: string, count: number, series: Series): readonly Reconcile[] {
  const { value, along, triggers = [child], pauses = false, pauseAfterMs = 0, everyMs = 100 } = series;
  return Array.from({ length: count }, (_, step) => {
    const change = (path: string, of: Series['value']) => ({
      path,
      before: values[of](step),
      after: values[of](step + 1),
    });
    const fields = [change(path, value), ...(along ? [change(`${path}Step`, along)] : [])];
    const at = (nowMs: number) => ({
      key: 'default/shop',
      triggers,
      written: [],
      startedMs: nowMs,
      nowMs,
      wallMs: startMs,
    });
    const quiet = at(step * everyMs + pauseAfterMs);
    return [
      { ...at(step * everyMs), written: [{ ...web, action: 'changes', fields } as const] },
      ...(pauses ? [quiet] : []),
    ];
  }).flat();
}

describe('ten changes of a field of a child', () => {
  const loopOf = (series: Series) =>
    childLoopOf(reconcilesOf('spec.stamp', 10, series).reduce<readonly Streak[]>(nextChildStreaks, []));

  it.each<Series>([
    { value: 'a string' },
    { value: 'a time with milliseconds', triggers: [pod, child] },
    { value: 'an order', triggers: [pod, child] },
    { value: 'a string', everyMs: 299_000 },
    { value: 'an ISO time', triggers: [pod, child], pauses: true },
    { value: 'a Unix time', pauses: true },
    { value: 'an order', pauses: true },
  ])('are a loop for %j', (series) => {
    expect(loopOf(series)).toEqual({ child: 'Deployment web', field: 'spec.stamp' });
  });

  it.each<Series>([
    { value: 'a number' },
    { value: 'a string', pauses: true },
    { value: 'a string', triggers: [route, child] },
    { value: 'a string', triggers: [{ reason: 'watched' }, child] },
    { value: 'an ISO time', pauses: true, pauseAfterMs: 1_000, everyMs: 5_000 },
    { value: 'a time with milliseconds', pauses: true },
    { value: 'a resourceVersion', pauses: true },
    { value: 'an ISO time', triggers: [pod] },
    { value: 'an ISO time', triggers: [child, sibling] },
    { value: 'an ISO time', triggers: [child, timer] },
    { value: 'an ISO time', everyMs: 300_000 },
    { value: 'an ISO time', pauses: true, along: 'a count' },
    { value: 'an ISO time', triggers: [route, child] },
  ])('are no loop for %j', (series) => {
    expect(loopOf(series)).toBeUndefined();
  });

  const random = seededRandom(1);
  const pick = <T>(items: readonly T[]) => items[Math.floor(random.next() * items.length)] as T;
  const draw = () => ({
    value: pick(Object.keys(values) as Series['value'][]),
    triggers: pick([[child], [pod, child]]),
    pauses: pick([false, true]),
    pauseAfterMs: pick([0, 500, 1_000]),
    everyMs: pick([1_500, 3_000, 60_000]),
  });
  const drawn = Array.from({ length: 300 }, draw);

  it('are no loop for any value while a watched object other than a pod triggers them too (seed 1)', () => {
    expect(drawn.filter((series) => loopOf({ ...series, triggers: [route, ...series.triggers] }))).toEqual([]);
  });

  it('are no loop for any value but an order that records steps with pauses between them (seed 1)', () => {
    const steps = drawn
      .filter(({ value }) => value !== 'an order')
      .map((series): Series => ({ ...series, pauses: true, along: pick(['a count', 'a string'] as const) }));
    expect(steps.filter(loopOf)).toEqual([]);
  });
});
