/**
 * The phases of a failover, from the successor's log lines: how long until it became a candidate, until it was elected,
 * until its controllers started, and until its first write had been carried out.
 */
import { hostMs } from './host-clock.ts';
import type { Stage } from './stage.ts';
import type { TakeOver } from './take-over.ts';

export const stepNames = ['standsMs', 'electedMs', 'leadsMs', 'writesMs'] as const;

export type FailoverSteps = Readonly<Record<(typeof stepNames)[number], number>>;

/** Undefined when the successor's log does not show every step. Exact to a millisecond, as the log's times are. */
export function stepsOf(stage: Stage, { to, atMs, firstWrite }: TakeOver): FailoverSteps | undefined {
  const toHostMs = hostMs() - Date.now();
  const lines = stage.replica(to).lines.map((line) => ({ line, at: line.wallMs + toHostMs }));
  const after = lines.filter(({ at }) => at > atMs - 2 && at < firstWrite.atMs + 2);
  const role =
    (names: readonly unknown[]) =>
    ({ line }: (typeof after)[number]) =>
      line.msg === 'raft: role changed' && names.includes(line['role']);
  const elected = after.findLast(role(['leader']));
  const leads = after.findLast(({ line }) => line.msg === 'controller leads');
  if (elected === undefined || leads === undefined) return undefined;
  const stands = after.filter(({ at }) => at <= elected.at).find(role(['preCandidate', 'candidate'])) ?? elected;
  return {
    standsMs: stands.at - atMs,
    electedMs: elected.at - stands.at,
    leadsMs: leads.at - elected.at,
    writesMs: firstWrite.atMs - leads.at,
  };
}

/**
 * What happened from the signal to the first write, in order: milliseconds after the signal, ordinal or `api`, and what
 * that replica logged, or when the API server rejected a write or was blocked.
 */
export function storyOf(stage: Stage, { atMs, firstWrite }: TakeOver): string {
  const toHostMs = hostMs() - Date.now();
  const logged = stage.replicas
    .flatMap(({ lines }) => lines)
    .map(({ ordinal, wallMs, msg, role = '', term = '', leader = '' }) => ({
      at: wallMs + toHostMs,
      who: String(ordinal),
      what: `${msg} ${String(role)} ${String(term)} ${String(leader)}`,
    }));
  const { refused, pauses } = stage.server;
  const answers = refused.map(({ atMs: at, code, verb, name }) => ({
    at,
    who: 'api',
    what: `${code}: ${verb} ${name}`,
  }));
  const still = pauses.map(({ fromMs: at, toMs }) => ({
    at,
    who: 'api',
    what: `no turn for ${Math.round(toMs - at)} ms`,
  }));
  return [...logged, ...answers, ...still]
    .filter(({ at }) => at > atMs - 2 && at < firstWrite.atMs + 2)
    .sort((a, b) => a.at - b.at)
    .map(({ at, who, what }) => `  ${(at - atMs).toFixed(0).padStart(5)} ms  ${who.padEnd(3)}  ${what}`)
    .join('\n');
}
