/**
 * The parts of a plan that its text and Markdown forms share: a headline, findings grouped into rows, a verdict, and a
 * diff.
 */
import {
  describeFields,
  type FieldChange,
  type Finding,
  isDisruptive,
  type Plan,
  type PlanAction,
  pluralOf,
} from '@k8sop/operator/internal/plan';

export interface PlanRow {
  readonly action: PlanAction;
  /** Undefined for a row about the whole plan. */
  readonly count: number | undefined;
  /** In the singular or plural that fits `count`. */
  readonly kind: string;
  readonly summary: string;
  /** Such as `shop/orders`. */
  readonly names: readonly string[];
}

export const actionWords: Readonly<Record<PlanAction, string>> = {
  restarts: 'restarts pods',
  replaces: 'replaces',
  deletes: 'deletes',
  'scales-down': 'scales down',
  rejects: 'rejects',
  drops: 'drops fields',
  fails: 'fails',
  loops: 'loops',
  resumes: 'resumes',
  creates: 'creates',
  changes: 'changes',
  status: 'sets status',
  unknown: 'unknown',
};

/** Per action and kind. With more, rows leave out the values, and then the rarest rows are merged. */
const maxRows = 5;
const shownNames = 3;

export function planRows({ findings }: Plan): readonly PlanRow[] {
  const sections = Map.groupBy(findings, ({ action, subject }) => `${action} ${subject?.kind}`);
  return [...sections.values()].flatMap((section) => {
    const withValues = Map.groupBy(section, ({ summary }) => summary);
    const isGeneral = section[0]?.subject === undefined;
    const groups = withValues.size <= maxRows || isGeneral ? withValues : Map.groupBy(section, withoutValues);
    const sorted = [...groups].sort(([, a], [, b]) => b.length - a.length);
    if (sorted.length <= maxRows || isGeneral) return sorted.map(([summary, group]) => rowOf(summary, group));
    const rest = sorted.splice(maxRows - 1).flatMap(([, group]) => group);
    return [...sorted.map(([summary, group]) => rowOf(summary, group)), rowOf('others; see --diff', rest)];
  });
}

function withoutValues({ summary, fields }: Finding): string {
  return summary.replace(describeFields(fields), () => describeFields(fields, { values: false }));
}

function rowOf(summary: string, group: readonly Finding[]): PlanRow {
  const { action = 'unknown', subject } = group[0] ?? {};
  const names = [...new Set(group.map(nameOf))];
  if (subject === undefined) return { action, count: undefined, kind: '', summary, names: [] };
  return { action, count: names.length, kind: nounFor(names.length, subject.kind), summary, names };
}

function nameOf({ subject }: Finding): string {
  return [subject?.namespace, subject?.name].filter(Boolean).join('/');
}

function nounFor(count: number, kind: string): string {
  const noun = kind === 'CustomResourceDefinition' ? 'CRD' : kind;
  return count === 1 ? noun : pluralOf(noun);
}

export function numberText(count: number): string {
  return count.toLocaleString('en-US');
}

/** `quote` escapes text from the cluster. */
export function namesText(
  names: readonly string[],
  quote: (name: string) => string,
  shown: number = shownNames,
): string {
  const more = names.length - shown;
  return names.slice(0, shown).map(quote).join(', ') + (more > 0 ? ` and ${numberText(more)} more` : '');
}

export function headline({ read, source }: Plan, quote: (text: string) => string): string {
  const counted = (count: number, one: string, many: string): string[] =>
    count === 0 ? [] : [`${numberText(count)} ${count === 1 ? one : many}`];
  const parts = [
    ...Object.entries(read.primaries).map(([kind, count]) => `${numberText(count)} ${nounFor(count, kind)}`),
    ...counted(read.children, 'child', 'children'),
    ...counted(read.others, 'other object', 'other objects'),
  ];
  const list = new Intl.ListFormat('en-GB').format(parts) || 'no objects';
  return `Read ${list} from ${quote(source)}. Nothing there was changed.`;
}

/** One line if a handler has read `ctx.planning`, otherwise none. */
export function notSimulated({ partlySimulated: count }: Plan): readonly string[] {
  if (count === undefined) return [];
  return [
    `Not simulated: whatever the handlers skip under ctx.planning, for ${numberText(count)} ${nounFor(count, 'object')}.`,
  ];
}

export function verdict({ findings, horizonMs, inBaseline = 0, partlySimulated }: Plan): string {
  const minutes = horizonMs / 60_000;
  const time = Number.isInteger(minutes) ? `${minutes} min` : `${horizonMs / 1000} s`;
  const routine = inBaseline === 0 ? '' : ` Left out: ${numberText(inBaseline)} that the baseline has too.`;
  const nothing = partlySimulated === undefined ? 'No changes' : 'No changes seen';
  if (findings.length === 0) return `${nothing} in ${time} of simulated time.${routine}`;
  const disruptive = findings.filter(({ action }) => isDisruptive(action)).length;
  const unknown = findings.filter(({ action }) => action === 'unknown').length;
  const counts = { disruptive, other: findings.length - disruptive - unknown, unknown };
  const parts = Object.entries(counts).map(([name, count]) => `${numberText(count)} ${name}`);
  return `Plan: ${parts.join(', ')}, in ${time} of simulated time.${routine}`;
}

/** Each line starts with `#` for a finding, or with `-`, `+` or a space. Findings are separated by an empty line. */
export function diffLines({ findings }: Pick<Plan, 'findings'>): readonly string[] {
  return findings.flatMap((finding) => {
    const { action, subject, summary, fields } = finding;
    const title = [actionWords[action], subject?.kind, nameOf(finding)].filter(Boolean).join(' ');
    return ['', `# ${title}${summary === '' ? '' : `: ${summary}`}`, ...fields.flatMap(fieldLines)];
  });
}

function fieldLines({ path, before, after }: FieldChange): readonly string[] {
  const [from = [], to = []] = [before, after].map(valueLines);
  if (from.length <= 1 && to.length <= 1) {
    return [...from.map((line) => `- ${path}: ${line}`), ...to.map((line) => `+ ${path}: ${line}`)];
  }
  // Leaves out the lines at the start and at the end that are the same.
  let [start, end] = [0, 0];
  const shorter = Math.min(from.length, to.length);
  while (start < shorter && from[start] === to[start]) start++;
  while (start + end < shorter && from.at(-1 - end) === to.at(-1 - end)) end++;
  const changed = (lines: readonly string[], sign: string): string[] =>
    lines.slice(start, lines.length - end).map((line) => `${sign}   ${line}`);
  return [`  ${path}:${start > 0 ? ` (from line ${start + 1})` : ''}`, ...changed(from, '-'), ...changed(to, '+')];
}

function valueLines(value: unknown): readonly string[] {
  if (value === undefined) return [];
  if (typeof value === 'string' && value.includes('\n')) return value.split('\n');
  const compact = JSON.stringify(value);
  return compact.length <= 80 ? [compact] : JSON.stringify(value, undefined, 2).split('\n');
}
