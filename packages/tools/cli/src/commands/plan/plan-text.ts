/** A plan for a terminal: one aligned row for each group of findings. */
import { styleText } from 'node:util';
import { isDisruptive, type Plan, type PlanAction } from '@k8sop/operator/internal/plan';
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

export interface TextOptions {
  readonly diff: boolean;
  readonly colour: boolean;
  /** Names move to a line of their own if the row would be longer. */
  readonly columns: number;
}

type Style = Parameters<typeof styleText>[0];

/** Longer summaries do not widen their column. */
const maxSummaryWidth = 44;
const maxSummaryCharacters = 300;

export function terminalOptions(diff: boolean): TextOptions {
  const { isTTY, columns } = process.stdout;
  return { diff, colour: isTTY && process.stdout.hasColors(), columns: columns || 120 };
}

export function planText(plan: Plan, options: TextOptions): string {
  const { diff } = options;
  const paint = painter(options);
  const table = planTable(plan, options);
  const styles: Readonly<Record<string, Style>> = { '#': 'bold', '+': 'green', '-': 'red' };
  const details = diff ? diffLines(plan).map((line) => paint(styles[line.charAt(0)] ?? 'reset', printable(line))) : [];
  const hint = plan.findings.length === 0 || diff ? '' : paint('dim', ' Details: --diff, --json');
  return [
    headline(plan, printable),
    ...details,
    ...(table.length === 0 ? [] : ['', ...table]),
    '',
    paint('bold', verdict(plan)) + hint,
    ...notSimulated(plan),
    '',
  ].join('\n');
}

export function planTable(plan: Plan, options: TextOptions): readonly string[] {
  const { columns } = options;
  const paint = painter(options);
  const rows = planRows(plan).map((row) => ({
    ...row,
    words: actionWords[row.action],
    number: row.count === undefined ? '' : numberText(row.count),
    kind: printable(row.kind),
    summary: shortened(printable(row.summary)),
  }));
  const widest = (texts: readonly string[]): number => Math.max(0, ...texts.map(({ length }) => length));
  const [words, number, kind] = (['words', 'number', 'kind'] as const).map((column) =>
    widest(rows.map((row) => row[column])),
  );
  const summaryWidth = widest(
    rows
      .flatMap(({ count, summary }) => (count === undefined ? [] : [summary]))
      .filter(({ length }) => length <= maxSummaryWidth),
  );
  return rows.flatMap((row) => {
    const action = `  ${paint(styleOf(row.action), row.words.padEnd(words ?? 0))}  `;
    if (row.count === undefined) return [action + row.summary];
    const subject = `${row.number.padStart(number ?? 0)} ${row.kind.padEnd(kind ?? 0)}  `;
    const indent = (words ?? 0) + 4 + subject.length;
    const names = namesText(row.names, printable);
    if (row.summary === '') return [action + subject + paint('dim', names)];
    const fitting = [names, ...[2, 1].map((shown) => namesText(row.names, printable, shown))].find(
      ({ length }) => row.summary.length <= summaryWidth && indent + summaryWidth + 2 + length <= columns,
    );
    if (fitting !== undefined)
      return [`${action}${subject}${row.summary.padEnd(summaryWidth)}  ${paint('dim', fitting)}`];
    return [action + subject + row.summary, ' '.repeat(indent) + paint('dim', names)];
  });
}

function painter({ colour }: TextOptions): (style: Style, text: string) => string {
  return (style, text) => (colour ? styleText(style, text, { validateStream: false }) : text);
}

function styleOf(action: PlanAction): Style {
  if (isDisruptive(action)) return ['red', 'bold'];
  return action === 'unknown' ? 'yellow' : action === 'creates' ? 'green' : 'cyan';
}

function shortened(text: string): string {
  if (text.includes(' kubectl ')) return text; // a truncated command would lose its --context
  return text.length <= maxSummaryCharacters ? text : `${text.slice(0, maxSummaryCharacters - 1)}…`;
}
