/**
 * The state machine of a watch: pure, no sockets, no clock, no randomness. The shell (`watcher.ts`) executes the
 * effects and reports back with events.
 *
 * | State      | Waits for                  | Leaves on                                                        |
 * |------------|----------------------------|------------------------------------------------------------------|
 * | `listing`  | the next list page         | last page → `watching`; expired token → one unpaginated list     |
 * | `watching` | watch events               | clean end → `watching` again (`backoff` when it came within      |
 * |            |                            | 1 s); 410 → `listing`, but `backoff` right after a 410's list;   |
 * |            |                            | other failure → `backoff`;                                       |
 * |            |                            | silence → cut, then `watching` from the same version             |
 * | `backoff`  | a timer, 0.5 s × 2ⁿ ≤ 30 s | timer → resumes the list or the watch it interrupted             |
 * |            |                            | A 403 or 404 on a watch that has worked counts as a transient    |
 * |            |                            | failure for 10 s: a restarting server has to load the roles.     |
 * |            |                            | Nor does it serve all kinds at once: for 10 s after its return   |
 * |            |                            | each is retried every 0.5 s, whatever its Retry-After            |
 * | `denied`   | a timer, 5 s × 2ⁿ ≤ 60 s   | timer → retries the forbidden verb (403)                         |
 * | `absent`   | a timer, 5 s               | timer → `listing` (404: the kind is not served)                  |
 * | any wait   |                            | `server-back` → retries, with reset backoffs                     |
 * | any state  |                            | `restored` → `listing`: no version from before is valid          |
 * | `stopped`  | nothing                    | never                                                            |
 */

/**
 * Objects per list page. The API server serves a first page from its watch cache, but often reads later ones from etcd, at four times
 * the CPU time. So pages are large, until a request fails: large objects may not fit into such a page.
 */
const pageLimits = { normal: 5_000, afterFailure: 500 } as const;
/** The server ends a watch after a random number of seconds in this range, so reconnects spread out. */
export const watchTimeoutSeconds = { min: 240, max: 300 } as const;
/** Servers send a bookmark about every 60 s; more silence than this means a dead socket. */
const idleTimeoutMs = 70_000;
/** Added to the watch's own timeout for kinds that never sent a bookmark (some aggregated APIs). */
const quietKindMarginMs = 30_000;
/** The number of idle timeouts without any bookmark after which the kind counts as one that sends none. */
const idleTimeoutsUntilQuiet = 2;

const backoffBaseMs = 500;
const backoffMaxMs = 30_000;
const deniedBaseMs = 5_000;
const deniedMaxMs = 60_000;
/** Short, because a user who has just installed the CRD waits for the operator, and a 404 costs the server little. */
const absentWaitMs = 5_000;

/**
 * The number of consecutive 403s or 404s, half a second apart, that are treated as transient on a watch that has worked
 * before: a restarting server rejects everything until it has loaded the roles and the CRDs.
 */
const maxTransientRejections = 20;

/** What to resume after a wait. */
type Resume = { readonly to: 'list' } | { readonly to: 'watch'; readonly resourceVersion: string };

export type WatchState =
  | { readonly name: 'listing'; readonly paginated: boolean; readonly memory: WatchMemory }
  | { readonly name: 'watching'; readonly resourceVersion: string; readonly memory: WatchMemory }
  | { readonly name: 'backoff'; readonly resume: Resume; readonly reason: string; readonly memory: WatchMemory }
  | {
      readonly name: 'denied';
      readonly verb: 'list' | 'watch';
      readonly resume: Resume;
      readonly message: string;
      readonly memory: WatchMemory;
    }
  | { readonly name: 'absent'; readonly verb: 'list' | 'watch'; readonly message: string; readonly memory: WatchMemory }
  | { readonly name: 'stopped' };

/** What outlives a single connection. */
interface WatchMemory {
  /** Failures since a connection was last healthy; the exponent of the backoff. */
  readonly failureCount: number;
  /** Consecutive 403s and 404s; the exponent of their longer waits. */
  readonly rejectionCount: number;
  /** Whether a 410 has led to a list since then. A list that takes longer than the server's history lasts leads to the next. */
  readonly relisted: boolean;
  /** Consecutive idle timeouts while no bookmark was ever seen. */
  readonly idleTimeoutCount: number;
  readonly sawBookmark: boolean;
  /** Whether a watch has ever been healthy: if so, it had its permissions and its kind was served. */
  readonly hasWorked: boolean;
}

/** Why a request failed, as far as the next step depends on it. */
export type WatchFailure =
  /** 410: the version or the continue token is too old. */
  | { readonly type: 'expired' }
  /** 403. */
  | { readonly type: 'denied'; readonly message: string }
  /** 404. */
  | { readonly type: 'absent'; readonly message: string }
  /** Anything else; `waitMs` if the server sent Retry-After. */
  | { readonly type: 'other'; readonly reason: string; readonly waitMs?: number };

interface FailedRequest {
  readonly failure: WatchFailure;
  /** The server has just restarted, and may not serve everything yet. @default false */
  readonly starting?: boolean;
}

export type WatchInput =
  | { readonly type: 'start' }
  /** A page arrived and was applied. `continue` names the next one. */
  | { readonly type: 'page'; readonly resourceVersion: string; readonly continue?: string }
  | ({ readonly type: 'list-failed' } & FailedRequest)
  /** An object event or a bookmark was applied. */
  | { readonly type: 'event'; readonly resourceVersion: string; readonly bookmark: boolean }
  /** The server closed the watch cleanly. `early`: within a second, so reconnecting immediately might spin. */
  | { readonly type: 'watch-ended'; readonly early: boolean }
  | ({ readonly type: 'watch-failed' } & FailedRequest)
  /** No byte arrived within the idle timeout. */
  | { readonly type: 'silence' }
  | { readonly type: 'timer' }
  /**
   * The connection has worked for a while: a proxy that closes idle connections after seconds is not a failure whose
   * backoff grows.
   */
  | { readonly type: 'healthy' }
  /** The server responds again after an outage. */
  | { readonly type: 'server-back' }
  /** The API server's resourceVersion went backwards. */
  | { readonly type: 'restored' }
  | { readonly type: 'stop' };

/**
 * What the shell must do, in order. `wait` draws the delay from [0, maxMs) (`jitter: 'full'`) or
 * waits `maxMs` ± 10 % (`'slight'`) or exactly (`'none'`).
 */
export type WatchEffect =
  | { readonly type: 'begin-list' }
  | { readonly type: 'list'; readonly limit?: number; readonly continue?: string }
  | { readonly type: 'end-list'; readonly resourceVersion: string }
  | { readonly type: 'watch'; readonly resourceVersion: string; readonly quiet: boolean }
  | { readonly type: 'cut' }
  | { readonly type: 'wait'; readonly maxMs: number; readonly jitter: 'full' | 'slight' | 'none' }
  | { readonly type: 'restarted'; readonly reason: string };

export interface WatchStep {
  readonly state: WatchState;
  readonly effects: readonly WatchEffect[];
}

const initialMemory: WatchMemory = {
  failureCount: 0,
  rejectionCount: 0,
  relisted: false,
  idleTimeoutCount: 0,
  sawBookmark: false,
  hasWorked: false,
};

/** Before `start`. */
export const initialWatchState: WatchState = { name: 'listing', paginated: true, memory: initialMemory };

/** Inputs that do not belong to the state (a late timer, an event after a cut) change nothing. */
export function stepWatch(state: WatchState, input: WatchInput): WatchStep {
  if (input.type === 'stop') {
    return { state: { name: 'stopped' }, effects: state.name === 'watching' ? [{ type: 'cut' }] : [] };
  }
  if (input.type === 'restored' && state.name !== 'stopped') {
    const step = beginList(state.memory, true);
    return { ...step, effects: [{ type: 'cut' }, { type: 'restarted', reason: 'restored' }, ...step.effects] };
  }
  switch (state.name) {
    case 'listing':
      return stepListing(state, input);
    case 'watching':
      return stepWatching(state, input);
    case 'backoff':
    case 'denied':
      return isWakeUp(input) ? resume(state.resume, memoryAfter(input, state.memory)) : stay(state);
    case 'absent':
      return isWakeUp(input) ? beginList(memoryAfter(input, state.memory), true) : stay(state);
    case 'stopped':
      return stay(state);
  }
}

function isWakeUp({ type }: WatchInput): boolean {
  return type === 'timer' || type === 'server-back';
}

/** Failures during an outage do not count after it. */
function memoryAfter({ type }: WatchInput, memory: WatchMemory): WatchMemory {
  return type === 'server-back' ? { ...memory, failureCount: 0, rejectionCount: 0 } : memory;
}

function stepListing(state: Extract<WatchState, { name: 'listing' }>, input: WatchInput): WatchStep {
  const { memory } = state;
  if (input.type === 'start') {
    return beginList(memory, true);
  }
  if (input.type === 'page') {
    const more = input.continue !== undefined;
    return more
      ? { state, effects: [{ type: 'list', limit: pageLimit(memory), continue: input.continue }] }
      : openWatch(input.resourceVersion, memory, [{ type: 'end-list', resourceVersion: input.resourceVersion }]);
  }
  if (input.type !== 'list-failed') {
    return stay(state);
  }
  if (input.failure.type === 'expired' && state.paginated) {
    // The pages outlived their snapshot; only an unpaginated list cannot expire.
    const step = beginList(memory, false);
    return { ...step, effects: [{ type: 'restarted', reason: 'continue-expired' }, ...step.effects] };
  }
  return fail(memory, { ...input, verb: 'list', resume: { to: 'list' } });
}

function stepWatching(
  state: Extract<WatchState, { name: 'watching' }>,
  input: Exclude<WatchInput, { type: 'stop' }>,
): WatchStep {
  const { memory, resourceVersion } = state;
  const again: Resume = { to: 'watch', resourceVersion };
  switch (input.type) {
    case 'event': {
      const learned = input.bookmark && !memory.sawBookmark ? { ...memory, sawBookmark: true } : memory;
      return stay({ name: 'watching', resourceVersion: input.resourceVersion, memory: learned });
    }
    case 'healthy':
      return stay({
        ...state,
        memory: { ...memory, failureCount: 0, rejectionCount: 0, relisted: false, hasWorked: true },
      });
    case 'watch-ended':
      if (input.early) {
        return fail(memory, { failure: { type: 'other', reason: 'early-end' }, verb: 'watch', resume: again });
      }
      return openWatch(resourceVersion, { ...memory, idleTimeoutCount: 0 }, [{ type: 'restarted', reason: 'timeout' }]);
    case 'silence': {
      const cuts = memory.sawBookmark ? 0 : memory.idleTimeoutCount + 1;
      const effects: WatchEffect[] = [{ type: 'cut' }, { type: 'restarted', reason: 'silence' }];
      return openWatch(resourceVersion, { ...memory, idleTimeoutCount: cuts }, effects);
    }
    case 'watch-failed':
      if (input.failure.type === 'expired') {
        if (memory.relisted) return fail(memory, { failure: input.failure, verb: 'watch', resume: { to: 'list' } });
        const step = beginList({ ...memory, relisted: true }, true);
        return { ...step, effects: [{ type: 'restarted', reason: 'expired' }, ...step.effects] };
      }
      return fail(memory, { ...input, verb: 'watch', resume: again });
    case 'start':
    case 'page':
    case 'list-failed':
    case 'server-back':
    case 'restored':
    case 'timer':
      return stay(state);
  }
}

function fail(
  memory: WatchMemory,
  event: FailedRequest & { readonly verb: 'list' | 'watch'; readonly resume: Resume },
): WatchStep {
  const { failure, verb } = event;
  const rejected = { ...memory, rejectionCount: memory.rejectionCount + 1, relisted: false };
  const deniedWait: WatchEffect = {
    type: 'wait',
    maxMs: Math.min(
      deniedBaseMs * 2 ** (memory.rejectionCount - (memory.hasWorked ? maxTransientRejections : 0)),
      deniedMaxMs,
    ),
    jitter: 'slight',
  };
  const reason = failure.type === 'other' ? failure.reason : failure.type;
  const restarted: WatchEffect = { type: 'restarted', reason };
  const isRejection = failure.type === 'denied' || failure.type === 'absent';
  if (isRejection && memory.hasWorked && memory.rejectionCount < maxTransientRejections) {
    return {
      state: { name: 'backoff', resume: event.resume, reason, memory: rejected },
      effects: [restarted, { type: 'wait', maxMs: backoffBaseMs, jitter: 'slight' }],
    };
  }
  if (event.starting === true && failure.type === 'other') {
    return {
      state: {
        name: 'backoff',
        resume: event.resume,
        reason,
        memory: { ...memory, failureCount: 1, rejectionCount: 0 },
      },
      effects: [restarted, { type: 'wait', maxMs: backoffBaseMs, jitter: 'slight' }],
    };
  }
  switch (failure.type) {
    case 'denied':
      return {
        state: { name: 'denied', verb, resume: event.resume, message: failure.message, memory: rejected },
        effects: [restarted, deniedWait],
      };
    case 'absent':
      return {
        state: { name: 'absent', verb, message: failure.message, memory: rejected },
        effects: [restarted, { type: 'wait', maxMs: absentWaitMs, jitter: 'slight' }],
      };
    case 'expired':
    case 'other': {
      const retryAfterMs = failure.type === 'other' ? failure.waitMs : undefined;
      const maxMs = Math.min(backoffBaseMs * 2 ** memory.failureCount, backoffMaxMs);
      const wait: WatchEffect =
        retryAfterMs === undefined
          ? { type: 'wait', maxMs, jitter: 'full' }
          : { type: 'wait', maxMs: Math.min(retryAfterMs, backoffMaxMs), jitter: 'none' };
      const relisted = failure.type === 'expired' && memory.relisted;
      const failed = { ...memory, failureCount: memory.failureCount + 1, rejectionCount: 0, relisted };
      return {
        state: { name: 'backoff', resume: event.resume, reason, memory: failed },
        effects: [restarted, wait],
      };
    }
  }
}

function resume(target: Resume, memory: WatchMemory): WatchStep {
  return target.to === 'list' ? beginList(memory, true) : openWatch(target.resourceVersion, memory, []);
}

function beginList(memory: WatchMemory, paginated: boolean): WatchStep {
  const list: WatchEffect = paginated ? { type: 'list', limit: pageLimit(memory) } : { type: 'list' };
  return { state: { name: 'listing', paginated, memory }, effects: [{ type: 'begin-list' }, list] };
}

function pageLimit({ failureCount }: WatchMemory): number {
  return failureCount === 0 ? pageLimits.normal : pageLimits.afterFailure;
}

function openWatch(resourceVersion: string, memory: WatchMemory, before: readonly WatchEffect[]): WatchStep {
  const quiet = !memory.sawBookmark && memory.idleTimeoutCount >= idleTimeoutsUntilQuiet;
  return {
    state: { name: 'watching', resourceVersion, memory },
    effects: [...before, { type: 'watch', resourceVersion, quiet }],
  };
}

function stay(state: WatchState): WatchStep {
  return { state, effects: [] };
}

/** The idle timeout after which a connection is closed. */
export function silenceLimitMs(quiet: boolean, timeoutSeconds: number): number {
  return quiet ? timeoutSeconds * 1_000 + quietKindMarginMs : idleTimeoutMs;
}
