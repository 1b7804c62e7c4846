/** Compares the report of a reconcile with what the API server has stored for it. Shares no code with the runtime. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, ReconcileReport, ReportedChange } from '@k8sop/runtime';
import type { Commit } from './commit-log.ts';

/**
 * `hasLostResponse`: a fault has dropped a response, or aborted the reconcile.
 * `unseen`: commits of other reconciles. A response does not show that its request only repeated one of them, so a report may list such an update.
 */
export function reportFaults(
  { changes }: ReconcileReport,
  commits: readonly Commit[],
  hasLostResponse: boolean,
  unseen: readonly Commit[],
): readonly string[] {
  const updates = unseen.filter((commit) => verbOf(commit) === 'changes');
  const invented = changes.flatMap((change) => {
    const own = [...commits, ...updates].filter((commit) => isAbout(change, commit));
    if (change.action === 'unknown') return [];
    if (!own.some((commit) => fits(change, commit))) return [`reports "${change.summary}", which did not happen`];
    const unchanged = change.fields.filter((path) => !own.some((commit) => differsAt(path, commit)));
    return unchanged.map((path) => `reports ${path} of ${change.kind} ${change.name}, which did not change`);
  });
  const omitted = commits.filter((commit) => {
    // The response alone shows a creation or a deletion.
    const mayBeUnknown = hasLostResponse || verbOf(commit) === 'changes';
    const covers = (change: ReportedChange): boolean =>
      change.action === 'unknown' ? mayBeUnknown : fits(change, commit);
    return !changes.some((change) => isAbout(change, commit) && covers(change));
  });
  return [...invented, ...omitted.map((commit) => `omits that it ${verbOf(commit)} ${titleOf(commit)}`)];
}

function objectOf({ before, after }: Commit): KubeObject {
  return (after ?? before) as KubeObject;
}

function titleOf(commit: Commit): string {
  const { kind, metadata } = objectOf(commit);
  return `${kind} ${metadata.name}`;
}

function isAbout({ kind, name }: ReportedChange, commit: Commit): boolean {
  return `${kind} ${name}` === titleOf(commit);
}

function verbOf({ before, after }: Commit): 'creates' | 'deletes' | 'changes' {
  if (before === undefined) return 'creates';
  const beginsDeletion = before.metadata.deletionTimestamp !== after?.metadata.deletionTimestamp;
  return after === undefined || beginsDeletion ? 'deletes' : 'changes';
}

function fits({ action }: ReportedChange, commit: Commit): boolean {
  return (action === 'status' ? 'changes' : action) === verbOf(commit);
}

/** Follows `path` up to its first list item or quoted key. */
function differsAt(path: string, { before, after }: Commit): boolean {
  const names = path.replace(/[[ ].*/, '').split('.');
  const valueIn = (object: unknown): unknown =>
    names.reduce((value, name) => (value as Record<string, unknown> | undefined)?.[name], object);
  return !isDeepStrictEqual(valueIn(before), valueIn(after));
}
