/**
 * Invariant `kept-or-rejected`: edits such as `.set()` run after all typed calls such as `.replicas()`, so an edit also sees what the calls
 * after it in the chain add. If an edit overwrites the value of a call that is written after it, that call is repeated after the edit.
 */
import { canonical } from '../render/canonical.ts';
import { sameJson } from '../syntax/same-json.ts';
import type { Edit } from './edit.ts';
import { readAt } from './field-path.ts';
import { laterParts, restoreLaterValues, type UndoneCall, undoneCalls } from './later-calls.ts';
import type { MergeNode } from './merge-node.ts';
import { repeatCall, removeDroppedItems } from './repeat-call.ts';
import { hasTwoSources } from './two-sources.ts';

/** The parts of a builder that the replay needs. */
export interface Chain<T> {
  readonly edits: readonly Edit<T>[];
  /** The fields that all typed calls have set. */
  readonly typed: Partial<T>;
  /** Returns a new draft, as it is before the first edit. */
  readonly start: () => T;
  readonly mergeRoot: () => MergeNode;
}

/**
 * Runs the edits in order. If an edit overwrites a builder call that is written after it, which is rare, the replay starts over on a slower
 * path that copies the draft before each edit.
 */
export function replayEdits<T extends object>(chain: Chain<T>): T {
  const repeating = (): T => chain.edits.reduce((one, edit) => runAndRepeat(edit, chain, one), chain.start());
  const contested: UndoneCall[] = [];
  let draft = chain.start();
  for (const edit of chain.edits) {
    const { after, undone } = outcomeOf(edit, chain.typed, draft);
    if (undone.some(({ isContested }) => !isContested)) return repeating();
    contested.push(...undone);
    draft = after;
  }
  // An item with two sources needs the slow path only if no later edit has removed one of them.
  return contested.some(({ path }) => hasTwoSources(readAt(draft, path))) ? repeating() : draft;
}

/**
 * Runs the edit on a draft that already holds all builder calls, also those written after the edit. If the edit overwrites a call that is
 * written after it, that call is applied again. The edit first runs on a copy, to find which list items of the later calls it removes. Those
 * items are hidden from the edit's second run, so an edit that renames or moves one leaves no duplicate behind.
 */
function runAndRepeat<T extends object>(edit: Edit<T>, { typed, mergeRoot }: Chain<T>, draft: T): T {
  const trial = outcomeOf(edit, typed, canonical(draft));
  if (trial.undone.length === 0) return trial.after;
  const before = laterParts(edit.fields, typed, draft);
  for (const call of trial.undone) removeDroppedItems(call, draft, trial.after, mergeRoot());
  const { after, undone } = outcomeOf(edit, typed, draft, before);
  for (const call of undone) repeatCall(call, after, mergeRoot());
  return after;
}

function outcomeOf<T extends object>(
  { run, fields: earlier }: Edit<T>,
  typed: Partial<T>,
  draft: T,
  laterPartsBefore?: unknown,
): { readonly after: T; readonly undone: readonly UndoneCall[] } {
  if (earlier === typed) return { after: run(draft) ?? draft, undone: [] };
  const before = laterPartsBefore ?? laterParts(earlier, typed, draft);
  const after = run(draft) ?? draft;
  if (sameJson(before, laterParts(earlier, typed, after))) return { after, undone: [] };
  restoreLaterValues({ earlier, typed, before, after });
  return { after, undone: undoneCalls({ earlier, typed, before, after: laterParts(earlier, typed, after) }) };
}
