import { describe, expect, it } from 'vitest';
import {
  initialWatchState,
  silenceLimitMs,
  stepWatch,
  type WatchEffect,
  type WatchFailure,
  type WatchInput,
  type WatchState,
} from './watch-state.ts';

const lost: WatchFailure = { type: 'other', reason: 'connection-lost' };
const denied: WatchFailure = { type: 'denied', message: 'things is forbidden' };
const absent: WatchFailure = { type: 'absent', message: 'not found' };
const expired: WatchFailure = { type: 'expired' };

const start: WatchInput = { type: 'start' };
const timer: WatchInput = { type: 'timer' };
const listed: WatchInput = { type: 'page', resourceVersion: '10' };
const watchFails = (failure: WatchFailure): WatchInput => ({ type: 'watch-failed', failure });
const listFails = (failure: WatchFailure): WatchInput => ({ type: 'list-failed', failure });
const event = (resourceVersion: string): WatchInput => ({ type: 'event', resourceVersion, bookmark: false });
const bookmark = (resourceVersion: string): WatchInput => ({ type: 'event', resourceVersion, bookmark: true });

/** One line per input: what came, the state it led to, the effects. */
function trace(inputs: readonly WatchInput[]): string[] {
  let state: WatchState = initialWatchState;
  return inputs.map((input) => {
    const step = stepWatch(state, input);
    state = step.state;
    return [input.type, '→', describeState(state), ...step.effects.map(describeEffect)].join(' ');
  });
}

/** `maxMs` of every wait. */
function delays(lines: readonly string[]): string[] {
  return lines.flatMap((line) => /maxMs=(\d+)/.exec(line)?.[1] ?? []);
}

function describeState(state: WatchState): string {
  return state.name === 'watching' ? `watching@${state.resourceVersion}` : state.name;
}

function describeEffect(effect: WatchEffect): string {
  const { type, ...rest } = effect;
  const values = Object.entries(rest).map(([name, value]) => `${name}=${String(value)}`);
  return `[${[type, ...values].join(' ')}]`;
}

const healthy: WatchInput = { type: 'healthy' };
const back: WatchInput = { type: 'server-back' };

describe('golden traces', () => {
  it('a 403 or 404 on a watch that has worked is retried quickly, and reported as missing permissions only if it persists', () => {
    const rejections = Array.from({ length: 21 }, () => [watchFails(denied), timer]).flat();
    const lines = trace([start, listed, healthy, ...rejections]);
    expect(lines[3]).toBe('watch-failed → backoff [restarted reason=denied] [wait maxMs=500 jitter=slight]');
    expect(lines[4]).toBe('timer → watching@10 [watch resourceVersion=10 quiet=false]');
    expect(lines.slice(3).filter((line) => line.includes('→ backoff'))).toHaveLength(20);
    expect(lines.at(-2)).toBe('watch-failed → denied [restarted reason=denied] [wait maxMs=5000 jitter=slight]');
  });

  it('the end of an outage ends every wait, and resets the backoff', () => {
    const fails = [watchFails(lost), timer, watchFails(lost), timer, watchFails(lost)];
    expect(delays(trace([start, listed, ...fails, back, watchFails(lost)]))).toEqual(['500', '1000', '2000', '500']);
    expect(trace([start, listFails(denied), back]).at(-1)).toBe('server-back → listing [begin-list] [list limit=5000]');
    expect(trace([start, listFails(absent), back]).at(-1)).toBe('server-back → listing [begin-list] [list limit=5000]');
  });

  it('a server that has just restarted serves one kind later than others: its watch is retried soon', () => {
    const failure: WatchFailure = { type: 'other', reason: 'http-503', waitMs: 5_000 };
    const rejected: WatchInput = { type: 'watch-failed', failure, starting: true };
    expect(delays(trace([start, listed, rejected, timer, rejected, timer, { ...rejected, starting: false }]))).toEqual([
      '500',
      '500',
      '5000',
    ]);
  });

  it('start: two pages, then a watch that times out and is reopened immediately', () => {
    expect(
      trace([
        start,
        { type: 'page', resourceVersion: '10', continue: 'c1' },
        listed,
        event('11'),
        bookmark('20'),
        { type: 'watch-ended', early: false },
      ]),
    ).toEqual([
      'start → listing [begin-list] [list limit=5000]',
      'page → listing [list limit=5000 continue=c1]',
      'page → watching@10 [end-list resourceVersion=10] [watch resourceVersion=10 quiet=false]',
      'event → watching@11',
      'event → watching@20',
      'watch-ended → watching@20 [restarted reason=timeout] [watch resourceVersion=20 quiet=false]',
    ]);
  });

  it('lists in small pages after a list has failed', () => {
    const tooLarge = listFails({ type: 'other', reason: 'network' });
    const page = { type: 'page', resourceVersion: '10', continue: 'c1' } as const;
    expect(trace([start, tooLarge, { type: 'timer' }, page]).slice(2)).toEqual([
      'timer → listing [begin-list] [list limit=500]',
      'page → listing [list limit=500 continue=c1]',
    ]);
  });

  it('a continue token that expires leads to one unpaginated list', () => {
    expect(trace([start, { type: 'page', resourceVersion: '10', continue: 'c1' }, listFails(expired), listed])).toEqual(
      [
        'start → listing [begin-list] [list limit=5000]',
        'page → listing [list limit=5000 continue=c1]',
        'list-failed → listing [restarted reason=continue-expired] [begin-list] [list]',
        'page → watching@10 [end-list resourceVersion=10] [watch resourceVersion=10 quiet=false]',
      ],
    );
  });

  it('410 on the watch relists immediately', () => {
    expect(trace([start, listed, watchFails(expired)]).at(-1)).toBe(
      'watch-failed → listing [restarted reason=expired] [begin-list] [list limit=5000]',
    );
  });

  it('a second 410 right after that list backs off, so that a slow list is not repeated in a hot loop', () => {
    const again = [start, listed, watchFails(expired), listed, watchFails(expired), timer];
    expect(trace(again).slice(-2)).toEqual([
      'watch-failed → backoff [restarted reason=expired] [wait maxMs=500 jitter=full]',
      'timer → listing [begin-list] [list limit=500]',
    ]);
    expect(trace([...again, listed, { type: 'healthy' }, watchFails(expired)]).at(-1)).toContain('→ listing');
    expect(trace([...again, listed, watchFails(lost), timer, watchFails(expired)]).at(-1)).toContain('→ listing');
  });

  it('a broken stream backs off and resumes from the last event, without a list', () => {
    expect(trace([start, listed, event('12'), watchFails(lost), timer]).slice(-2)).toEqual([
      'watch-failed → backoff [restarted reason=connection-lost] [wait maxMs=500 jitter=full]',
      'timer → watching@12 [watch resourceVersion=12 quiet=false]',
    ]);
  });

  it('a clean end within a second backs off, so a server that closes immediately is not hammered', () => {
    expect(trace([start, listed, { type: 'watch-ended', early: true }]).at(-1)).toBe(
      'watch-ended → backoff [restarted reason=early-end] [wait maxMs=500 jitter=full]',
    );
  });

  it('an idle timeout closes the connection and reconnects from the last event', () => {
    expect(trace([start, listed, bookmark('15'), { type: 'silence' }]).at(-1)).toBe(
      'silence → watching@15 [cut] [restarted reason=silence] [watch resourceVersion=15 quiet=false]',
    );
  });

  it('a kind that never sends bookmarks gets its whole watch timeout after two idle timeouts', () => {
    expect(trace([start, listed, { type: 'silence' }, { type: 'silence' }]).slice(-2)).toEqual([
      'silence → watching@10 [cut] [restarted reason=silence] [watch resourceVersion=10 quiet=false]',
      'silence → watching@10 [cut] [restarted reason=silence] [watch resourceVersion=10 quiet=true]',
    ]);
  });

  it('a forbidden list waits and retries the list', () => {
    expect(trace([start, listFails(denied), timer, listFails(denied), timer, listed])).toEqual([
      'start → listing [begin-list] [list limit=5000]',
      'list-failed → denied [restarted reason=denied] [wait maxMs=5000 jitter=slight]',
      'timer → listing [begin-list] [list limit=5000]',
      'list-failed → denied [restarted reason=denied] [wait maxMs=10000 jitter=slight]',
      'timer → listing [begin-list] [list limit=5000]',
      'page → watching@10 [end-list resourceVersion=10] [watch resourceVersion=10 quiet=false]',
    ]);
  });

  it('a forbidden watch retries the watch from the same resourceVersion', () => {
    expect(trace([start, listed, watchFails(denied), timer]).slice(-2)).toEqual([
      'watch-failed → denied [restarted reason=denied] [wait maxMs=5000 jitter=slight]',
      'timer → watching@10 [watch resourceVersion=10 quiet=false]',
    ]);
  });

  it('a kind that is not served waits, then lists: a CRD may have been installed', () => {
    expect(trace([start, listFails(absent), timer]).slice(-2)).toEqual([
      'list-failed → absent [restarted reason=absent] [wait maxMs=5000 jitter=slight]',
      'timer → listing [begin-list] [list limit=5000]',
    ]);
  });

  it('a removed CRD ends the watch; the kind is listed when it is back', () => {
    expect(trace([start, listed, watchFails(absent), timer]).slice(-2)).toEqual([
      'watch-failed → absent [restarted reason=absent] [wait maxMs=5000 jitter=slight]',
      'timer → listing [begin-list] [list limit=5000]',
    ]);
  });

  it('honours Retry-After', () => {
    const busy: WatchFailure = { type: 'other', reason: 'http-429', waitMs: 7_000 };
    expect(trace([start, listFails(busy)]).at(-1)).toBe(
      'list-failed → backoff [restarted reason=http-429] [wait maxMs=7000 jitter=none]',
    );
  });

  it('stop closes an open watch, and nothing restarts it', () => {
    expect(trace([start, listed, { type: 'stop' }, timer, event('99')]).slice(-3)).toEqual([
      'stop → stopped [cut]',
      'timer → stopped',
      'event → stopped',
    ]);
  });
});

describe('backoff', () => {
  it('doubles from 0.5 s to 30 s', () => {
    const failures = Array.from({ length: 8 }, () => [listFails(lost), timer]).flat();
    const waits = delays(trace([start, ...failures]));
    expect(waits).toEqual(['500', '1000', '2000', '4000', '8000', '16000', '30000', '30000']);
  });

  it('of a forbidden verb doubles from 5 s to 60 s', () => {
    const failures = Array.from({ length: 6 }, () => [listFails(denied), timer]).flat();
    const waits = delays(trace([start, ...failures]));
    expect(waits).toEqual(['5000', '10000', '20000', '40000', '60000', '60000']);
  });

  it('of a kind that is not served stays at 5 s, so that it is found soon after its CRD is installed', () => {
    const failures = Array.from({ length: 6 }, () => [listFails(absent), timer]).flat();
    expect(new Set(delays(trace([start, ...failures])))).toEqual(new Set(['5000']));
  });

  it('of rejections and of other failures are counted separately', () => {
    const lost3 = Array.from({ length: 3 }, () => [listFails(lost), timer]).flat();
    const waits = delays(trace([start, ...lost3, listFails(denied), timer, listFails(lost)]));
    expect(waits).toEqual(['500', '1000', '2000', '5000', '4000']);
  });

  it('resets once a connection was healthy', () => {
    const lines = trace([
      start,
      listed,
      watchFails(lost),
      timer,
      watchFails(lost),
      timer,
      { type: 'healthy' },
      watchFails(lost),
    ]);
    expect(lines.at(-1)).toContain('maxMs=500');
  });
});

describe('inputs that do not belong to the state', () => {
  it.each<{ input: WatchInput }>([
    { input: timer },
    { input: event('99') },
    { input: { type: 'silence' } },
    { input: { type: 'healthy' } },
    { input: { type: 'watch-ended', early: false } },
    { input: watchFails(lost) },
  ])('$input.type while listing changes nothing', ({ input }) => {
    const { state } = stepWatch(initialWatchState, start);
    expect(stepWatch(state, input)).toEqual({ state, effects: [] });
  });
});

describe('silenceLimitMs', () => {
  it('is 70 s for kinds with bookmarks, the timeout plus 30 s for kinds without', () => {
    expect([silenceLimitMs(false, 290), silenceLimitMs(true, 290)]).toEqual([70_000, 320_000]);
  });
});
