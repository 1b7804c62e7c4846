/** A plan for a pull request. All text from the cluster is inside code spans or blocks, so it cannot become a link, a mention or HTML. */
import { isDisruptive, type Plan } from '@k8sop/operator/plan';
import { actionWords, diffLines, headline, namesText, numberText, planRows, printable, verdict } from './plan-rows.ts';

export function planMarkdown(plan: Plan, { diff }: { readonly diff: boolean }): string {
  const rows = planRows(plan).map(({ action, count, kind, summary, names }) => {
    const words = isDisruptive(action) ? `**${actionWords[action]}**` : actionWords[action];
    const objects = count === undefined ? '' : `${numberText(count)} ${cell(kind)}`;
    return `| ${words} | ${objects} | ${cell(summary)} | ${namesText(names, cell)} |`;
  });
  const lines = diffLines(plan).slice(1).map(printable).join('\n');
  const fence = fenceFor(lines, 3);
  return `${[
    `**${verdict(plan)}**`,
    headline(plan, code),
    ...(rows.length === 0
      ? []
      : [['| Action | Objects | What | Which |', '| --- | --- | --- | --- |', ...rows].join('\n')]),
    ...(diff && rows.length > 0
      ? ['<details><summary>Diff</summary>', `${fence}diff\n${lines}\n${fence}`, '</details>']
      : []),
  ].join('\n\n')}\n`;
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
