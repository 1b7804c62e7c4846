/**
 * Generates histories from seeds, runs them, and shrinks the ones that fail. Consecutive seeds form a cohort, which shares one CRD and
 * one sequence of releases, because a release costs the API server as much as a hundred writes.
 */
import { seededRandom } from '@k8sop/runtime';
import { History, Violation } from './history.ts';
import { type Deployment, deployments } from './releases.ts';
import { type Server, SiteCluster } from './site-cluster.ts';
import { nextWrite, topicsOf, type Write } from './writes.ts';

export interface RunOptions {
  readonly seed: number;
  readonly runs: number;
  /** Cohorts that run concurrently. @default 1 */
  readonly jobs?: number;
  /** Failures to shrink. @default 1 */
  readonly shrink?: number;
  readonly onProgress?: (outcome: Outcome) => void;
}

/** A history up to its violation. */
interface Failed {
  readonly message: string;
  readonly timeline: readonly Deployment[];
  readonly writes: Writes;
}

export interface Failure extends Failed {
  readonly seed: number;
}

export interface Outcome {
  runs: number;
  readonly events: Record<string, number>;
  readonly failures: Failure[];
}

/** The writes after each deployment. */
type Writes = readonly (readonly Write[])[];

export const cohortSize = 10;

export async function runHistories(server: Server, options: RunOptions): Promise<Outcome> {
  const { seed, runs, jobs = 1, shrink = 1, onProgress } = options;
  const outcome: Outcome = { runs: 0, events: {}, failures: [] };
  const count = (event: string): void => void (outcome.events[event] = (outcome.events[event] ?? 0) + 1);
  const all = Array.from({ length: runs }, (_, index) => seed + index);
  const cohorts = Map.groupBy(all, (one) => Math.floor(one / cohortSize)).values();
  const work = async (): Promise<void> => {
    for (const seeds of cohorts) {
      const timeline = timelineOf(seeds[0] as number);
      const results = await run(
        server,
        timeline,
        seeds.map((one) => writesOf(one, timeline)),
        count,
      );
      results.forEach((failed, index) => failed && outcome.failures.push({ ...failed, seed: seeds[index] as number }));
      outcome.runs += seeds.length;
      onProgress?.(outcome);
    }
  };
  await Promise.all(Array.from({ length: jobs }, work));
  for (const [index, failure] of outcome.failures.slice(0, shrink).entries()) {
    outcome.failures[index] = { ...(await shrunk(server, failure)), seed: failure.seed };
  }
  return outcome;
}

function timelineOf(seed: number): Deployment[] {
  return deployments(seededRandom(~Math.floor(seed / cohortSize)), 4);
}

function writesOf(seed: number, timeline: readonly Deployment[]): Writes {
  const random = seededRandom(seed);
  const isTopic = topicsOf(random);
  const all: Write[] = [];
  return timeline.map((deployment, index) => {
    const start = all.length;
    const end = start + (index === 0 ? 2 : 0) + Math.floor(random.next() * 3);
    while (all.length < end) all.push(nextWrite(all, deployment, isTopic, random));
    return all.slice(start);
  });
}

/** Resolves with the first violation of each history. */
async function run(
  server: Server,
  timeline: readonly Deployment[],
  histories: readonly Writes[],
  count: (event: string) => void = () => {},
): Promise<(Failed | undefined)[]> {
  await using cluster = new SiteCluster(server, seededRandom(1));
  const sites = histories.map((writes, index) => ({ history: new History(cluster, `site-${index}`, count), writes }));
  const failed: (Failed | undefined)[] = histories.map(() => undefined);
  for (const [step, deployment] of timeline.entries()) {
    await cluster.deploy(deployment);
    await Promise.all(
      sites.map(async ({ history, writes }, index) => {
        if (failed[index] !== undefined) return;
        const sent: Write[] = [];
        try {
          await history.deployed(deployment);
          for (const write of writes[step] ?? []) {
            sent.push(write);
            await history.write(write);
          }
        } catch (error) {
          if (!(error instanceof Violation)) throw error;
          failed[index] = {
            message: error.message,
            timeline: timeline.slice(0, step + 1),
            writes: [...writes.slice(0, step), sent],
          };
        }
      }),
    );
  }
  return failed;
}

/** Removes writes, then fields of writes, for as long as the history fails in the same way. */
async function shrunk(server: Server, original: Failed): Promise<Failed> {
  let smallest = original;
  const adoptFailing = async (candidates: readonly Writes[]): Promise<boolean> => {
    const results = candidates.length === 0 ? [] : await run(server, smallest.timeline, candidates);
    const found = results.find((result) => result?.message.slice(0, 15) === original.message.slice(0, 15));
    smallest = found ?? smallest;
    return found !== undefined;
  };
  const replacing = (write: Write, ...others: Write[]): Writes =>
    smallest.writes.map((group) => group.flatMap((one) => (one === write ? others : [one])));
  const withFewerFields = (write: Write | undefined): Writes[] => {
    const edits = Object.entries(write?.fields ?? {});
    const halves = edits.length > 2 ? [[], edits.slice(0, edits.length / 2), edits.slice(edits.length / 2)] : [];
    return [...halves, ...edits.map((_, index) => edits.toSpliced(index, 1))].map((part) =>
      replacing(write as Write, { ...(write as Write), fields: Object.fromEntries(part) }),
    );
  };
  while (await adoptFailing(smallest.writes.flat().map((write) => replacing(write))));
  for (let index = 0; index < smallest.writes.flat().length; index += 1) {
    while (await adoptFailing(withFewerFields(smallest.writes.flat()[index])));
  }
  return smallest;
}

export function describeFailure({ seed, message, timeline, writes }: Failure): string {
  const steps = timeline.flatMap(({ crd, pods, migrates }, index) => [
    `deploy ${JSON.stringify(crd)}${pods[0] === crd ? '' : pods.length > 1 ? ' with pods of both releases' : ' with pods of the release before'}${migrates ? ', migrate' : ''}`,
    ...(writes[index] ?? []).map(
      ({ manager, verb, part, version, fields, metadata }) =>
        `  ${manager}: ${verb} ${part} in v${version} ${JSON.stringify(fields).replaceAll(`${part}/`, '')} ${metadata ?? ''}`,
    ),
  ]);
  return [`seed ${seed}: ${message}`, ...steps, `repeat: npm run sim -- versions --runs 1 --seed ${seed}`].join('\n  ');
}
