/**
 * Invariant `last-manifest`: applies the two manifests of each pair in turn, compares the result with a fresh apply of the second, and
 * restarts the operator. A finding is one line, which begins with the kind and the step.
 */
import * as current from '@k8sop/operator';
import type { Thing } from '../../../packages/tools/apiserver/test/harness/api-client.ts';
import { builderClassOf } from '../values/subjects.ts';
import { reasonFor } from './accepted.ts';
import { type Apply, type Child, Cohort, type Release, type Server } from './cohort.ts';
import { differences } from './differences.ts';
import { describeChanges, type Pair } from './pairs.ts';

/** A pair is `invalid` if the API server, or the previous release, rejects one of its manifests for a new object. It is `not served` if the server lacks its kind or a field. */
export type Outcome = readonly string[] | 'invalid' | 'not served';

interface Trial {
  readonly pair: Pair;
  /** It gets both manifests. */
  readonly edited: Child;
  /** It gets only the second. */
  readonly fresh: Child;
}

type Play = (cohort: Cohort, trials: readonly Trial[]) => Promise<readonly Outcome[]>;

export function runPairs(
  server: Server,
  pairs: readonly Pair[],
  release: Release = current,
): Promise<readonly Outcome[]> {
  return withTrials(server, pairs, async (cohort, trials) => {
    const edits = await editAll(cohort, trials, release);
    return cohort.run(release, (apply, patched) =>
      Promise.all(
        trials.map(async ({ pair, edited, fresh }, at) => {
          const findings = edits[at] ?? [];
          if (typeof findings === 'string' || !wasCreated(findings)) return findings;
          const children = findings.some((line) => line.startsWith('edit fails')) ? [fresh] : [edited, fresh];
          const changes = (await Promise.all(children.map((child) => reapply(cohort, child, apply)))).flat();
          const writes = children.some(({ name }) => patched.has(name)) ? [`writes: ${describeChanges(pair)}`] : [];
          return [...findings, ...[...changes, ...writes].map((line) => `restart ${line}`)];
        }),
      ),
    );
  });
}

/** `previous` applies both manifests, and this release starts on the result. It may change only an object that differs from a fresh one. */
export function runUpgrade(server: Server, pairs: readonly Pair[], previous: Release): Promise<readonly Outcome[]> {
  return withTrials(server, pairs, async (cohort, trials) => {
    const edits = await editAll(cohort, trials, previous);
    return cohort.run(current, (apply) =>
      Promise.all(
        trials.map(async (trial, at) => {
          const findings = edits[at] ?? [];
          if (typeof findings === 'string') return findings;
          return wasCreated(findings) ? await upgrade(cohort, trial, findings, apply) : 'invalid';
        }),
      ),
    );
  });
}

/** `earlier` has the findings of the previous release's edit. */
async function upgrade(
  cohort: Cohort,
  { pair, edited, fresh }: Trial,
  earlier: readonly string[],
  apply: Apply,
): Promise<Outcome> {
  const isAccepted = (line: string): boolean => reasonFor(`${pair.kind} ${line}`) !== undefined;
  const ofFresh = await reapply(cohort, fresh, apply);
  const ofEdited = await reapply(cohort, edited, apply);
  const wasWrong = !earlier.every(isAccepted);
  const hasFailed = earlier.some((finding) => finding.startsWith('edit fails'));
  // Nobody owns a port that 0.17.0 has applied with `protocol: ''`, so it outlasts an edit that only the upgrade lets succeed.
  const isLeftoverPort = (line: string): boolean => hasFailed && line.startsWith('spec.ports.');
  const remaining = await compare(cohort, edited, fresh);
  const isRight = remaining.every((line) => isAccepted(`edit: ${line}`) || isLeftoverPort(line));
  const stepOf = (line: string): string => {
    if (!line.startsWith('fails')) return wasWrong && isRight ? 'upgrade corrects the object and' : 'upgrade';
    if (hasFailed) return 'upgrade still';
    return wasWrong ? 'edit' : 'upgrade';
  };
  return [...ofFresh.map((line) => `upgrade ${line}`), ...ofEdited.map((line) => `${stepOf(line)} ${line}`)];
}

async function withTrials(server: Server, pairs: readonly Pair[], play: Play): Promise<readonly Outcome[]> {
  const served = await servedKinds(server, pairs);
  await using cohort = await Cohort.create(server);
  const playable = pairs.filter(({ kind }) => served.has(kind));
  const outcomes = await play(
    cohort,
    playable.map((pair) => ({ pair, edited: cohort.child(pair), fresh: cohort.child(pair) })),
  );
  return pairs.map((pair) => {
    const outcome = outcomes[playable.indexOf(pair)] ?? 'not served';
    return typeof outcome === 'string' ? outcome : outcome.map((line) => `${pair.kind} ${line}`);
  });
}

async function servedKinds({ api }: Server, pairs: readonly Pair[]): Promise<ReadonlySet<string>> {
  const served = new Set<string>();
  for (const apiVersion of new Set(pairs.map(({ kind }) => builderClassOf(kind).apiVersion))) {
    const list = await api.get(`${apiVersion === 'v1' ? '/api' : '/apis'}/${apiVersion}`);
    for (const { kind } of (list?.['resources'] ?? []) as readonly { readonly kind: string }[]) served.add(kind);
  }
  return served;
}

/** Applies both manifests, each in a new process. Returns the outcome of each trial. */
async function editAll(cohort: Cohort, trials: readonly Trial[], release: Release): Promise<readonly Outcome[]> {
  const rejections = await cohort.run(release, (apply) =>
    Promise.all(trials.map(async ({ edited, fresh }) => (await apply(fresh, 1)) ?? (await apply(edited, 0)))),
  );
  const edit = async ({ edited, fresh }: Trial, rejection: string | undefined, apply: Apply): Promise<Outcome> => {
    if (rejection?.includes('"NAME" is invalid')) return 'invalid';
    if (rejection?.includes('field not declared in schema')) return 'not served';
    if (rejection !== undefined) return [`edit fails for a new object: ${rejection}`];
    const error = await apply(edited, 1);
    if (error !== undefined) return [`edit fails: ${error}`];
    return (await compare(cohort, edited, fresh)).map((line) => `edit: ${line}`);
  };
  return cohort.run(release, (apply) => Promise.all(trials.map((trial, at) => edit(trial, rejections[at], apply))));
}

function wasCreated(findings: readonly string[]): boolean {
  return !findings.some((line) => line.startsWith('edit fails for a new object'));
}

async function compare(cohort: Cohort, edited: Child, fresh: Child): Promise<readonly string[]> {
  return differences((await cohort.read(edited)) as Thing, (await cohort.read(fresh)) as Thing);
}

/** What an apply of the unchanged second manifest does to the child. */
async function reapply(cohort: Cohort, child: Child, apply: Apply): Promise<readonly string[]> {
  const before = (await cohort.read(child)) as Thing;
  const error = await apply(child, 1);
  if (error !== undefined) return [`fails: ${error}`];
  return differences((await cohort.read(child)) as Thing, before).map((line) => `changes: ${line}`);
}
