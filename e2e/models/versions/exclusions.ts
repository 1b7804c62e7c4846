/** The writes for which k8sop cannot keep the invariants. docs/reference/conversion.md states each of them. */
import type { Reference } from './reference.ts';
import { childrenOf, isBelow } from './site-fields.ts';
import type { Write } from './writes.ts';

interface Step {
  readonly write: Write;
  readonly before: Reference;
  readonly after: Reference;
}

const exclusions: Readonly<Record<string, (step: Step) => boolean>> = {
  'an item without a key is replaced, which is rejected or looks like an edit': ({ write, before, after }) => {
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
};

export function exclusionOf(step: Step): string | undefined {
  return Object.keys(exclusions).find((name) => exclusions[name]?.(step));
}
