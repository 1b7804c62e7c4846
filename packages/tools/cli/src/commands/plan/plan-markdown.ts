/** A plan for a pull request. All text from the cluster is inside code spans or blocks, so it cannot become a link, a mention or HTML. */
import { isDisruptive, type Plan } from '@k8sop/operator/internal/plan';
import {
  actionWords,
  diffLines,
  headline,
  notSimulated,
  namesText,
  numberText,
  planRows,
  verdict,
} from './plan-rows.ts';
import { printable } from '../terminal.ts';

/** GitHub rejects a comment of more than 65,536 characters. The rest is for the notes below, and for what a CI job adds. */
const maxCharacters = 64_000;
const maxSummaryCharacters = 1_000;

export function planMarkdown(plan: Plan, { diff }: { readonly diff: boolean }): string {
  const rows = planRows(plan).map(({ action, count, kind, summary, names }) => {
    const words = isDisruptive(action) ? `**${actionWords[action]}**` : actionWords[action];
    const objects = count === undefined ? '' : `${numberText(count)} ${cell(kind)}`;
    const what = summary.length > maxSummaryCharacters ? `${summary.slice(0, maxSummaryCharacters)}…` : summary;
    return `| ${words} | ${objects} | ${cell(what)} | ${namesText(names, cell)} |`;
  });
  const parts = [`**${verdict(plan)}**`, ...notSimulated(plan), headline(plan, code)];
  const room = (): number => maxCharacters - parts.join('\n\n').length;
  const leftOut = (all: readonly unknown[], shown: readonly unknown[], what: string): string[] => {
    const counts = `${numberText(all.length - shown.length)} of ${numberText(all.length)}`;
    return all.length === shown.length
      ? []
      : [`Left out to fit into a comment: ${counts} ${what}. \`--json\` has everything.`];
  };
  if (rows.length > 0) {
    const shown = fitting(rows, room());
    const table = ['| Action | Objects | What | Which |', '| --- | --- | --- | --- |', ...shown].join('\n');
    parts.push(table, ...leftOut(rows, shown, 'rows'));
  }
  if (diff && rows.length > 0) {
    const diffs = plan.findings.map((finding) =>
      diffLines({ findings: [finding] })
        .map(printable)
        .join('\n'),
    );
    const shown = fitting(diffs, room() - 2 * fenceFor(diffs.join('\n'), 3).length);
    const lines = shown.join('\n').slice(1);
    const fence = fenceFor(lines, 3);
    parts.push('<details><summary>Diff</summary>', `${fence}diff\n${lines}\n${fence}`, '</details>');
    parts.push(...leftOut(diffs, shown, 'diffs'));
  }
  return `${parts.join('\n\n')}\n`;
}

/** The strings that fit, one per line. A long string does not displace the shorter ones after it. */
function fitting(texts: readonly string[], characters: number): readonly string[] {
  let left = characters;
  return texts.filter((text) => text.length < left && (left -= text.length + 1) >= 0);
}

function code(text: string): string {
  const fence = fenceFor(text, 1);
  const padding = fence.length > 1 ? ' ' : '';
  return text === '' ? '' : `${fence}${padding}${printable(text)}${padding}${fence}`;
}

/** A pipe ends a table cell even inside a code span. Renderers disagree about a backslash before an escaped pipe. */
function cell(text: string): string {
  return code(text).replaceAll(/(\\*)\|/g, (_, backslashes: string) => `${backslashes && `${backslashes} `}\\|`);
}

/** More backticks than the text has in a row. */
function fenceFor(text: string, least: number): string {
  return '`'.repeat((text.match(/`+/g) ?? []).reduce((most, run) => Math.max(most, run.length + 1), least));
}
