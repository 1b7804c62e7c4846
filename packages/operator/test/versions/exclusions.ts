/** The writes for which k8sop cannot keep the invariants. The guide, "Changing a kind", states each of them. */
import type { Reference } from './reference.ts';
import type { Release } from './releases.ts';
import { canExpress, childrenOf, isBelow, isItem, parentOf } from './site-fields.ts';
import type { Write } from './writes.ts';

interface Step {
  readonly write: Write;
  readonly before: Reference;
  readonly after: Reference;
  readonly pods: readonly Release[];
}

const exclusions: Readonly<Record<string, (step: Step) => boolean>> = {
  'an item without a key is replaced, which looks like an edit': ({ write, before, after }) => {
    const [old, next] = [before, after].map(({ fields }) => childrenOf(fields, 'spec/rules')) as [string[], string[]];
    const hasHidden = (item: string): boolean => before.fields.has(`${item}/login`);
    return (
      write.version === 1 &&
      next.some((item) => !old.includes(item)) &&
      old.some((item) => !next.includes(item) && hasHidden(item))
    );
  },
  'entries of an atomic list are dropped while another manager owns one': ({ write, before, after }) => {
    const [last, next] = write.verb === 'apply' ? [before.lastApply(write), after.lastApply(write)] : [];
    const ownsEntry = (entry: typeof last): boolean =>
      [...(entry?.paths ?? [])].some((path) => isBelow(path, 'spec/zones'));
    const drops = last?.paths.has('spec/zones') === true || (write.version === 1 && ownsEntry(last));
    return drops && next?.paths.has('spec/zones') !== true && after.entries.some(ownsEntry);
  },
  'an applier changes its version while a pod lacks one of its fields': ({ write, before, pods }) => {
    const last = write.verb === 'apply' ? before.lastApply(write) : undefined;
    if (last === undefined || last.version === write.version) return false;
    return [...last.paths].some((path) =>
      pods.some(
        (release) => canExpress(last.version, before.release, path) && !canExpress(last.version, release, path),
      ),
    );
  },
  'an update owns a dropped field in a second version, and its item has managers only in a third': ({
    write,
    before,
    after,
  }) => {
    const last = write.verb === 'apply' ? before.lastApply(write) : undefined;
    const versionsOwning = (path: string): number[] =>
      after.entries.filter(({ paths }) => paths.has(path)).map(({ version }) => version);
    return [...(last?.paths ?? [])].some((path) => {
      const [ofField, ofItem] = [versionsOwning(path), isItem(parentOf(path)) ? versionsOwning(parentOf(path)) : []];
      const versions = new Set([last?.version, ...ofField, ...ofItem]);
      return (
        versions.size === 3 &&
        ofItem.length > 0 &&
        ofField.length > 0 &&
        !ofField.some((version) => version === last?.version || ofItem.includes(version))
      );
    });
  },
};

export function exclusionOf(step: Step): string | undefined {
  return Object.keys(exclusions).find((name) => exclusions[name]?.(step));
}
