import {
  describeFields,
  type FieldChange,
  type Finding,
  type Plan,
  type PlanAction,
} from '@k8sop/operator/internal/plan';
import { expect, it } from 'vitest';
import { planMarkdown } from '../src/commands/plan/plan-markdown.ts';
import { planText } from '../src/commands/plan/plan-text.ts';

const finding = (action: PlanAction, kind: string, name: string, ...fields: FieldChange[]): Finding => ({
  action,
  subject: { apiVersion: 'v1', kind, namespace: 'shop', name },
  summary: describeFields(fields),
  fields,
});
const planOf = (...findings: Finding[]): Plan => ({
  source: 'cluster prod',
  read: { primaries: { Database: 1_214 }, children: 1, others: 0 },
  horizonMs: 600_000,
  findings,
  disruptive: true,
  unknown: false,
});
const plain = { diff: false, colour: false, columns: 100 };

it('groups objects that change in the same way, even if their values differ', () => {
  const resized = Array.from({ length: 7 }, (_, n) =>
    finding('changes', 'NetworkPolicy', `p${n}`, { path: 'metadata.labels.size', before: 's', after: `s${n}` }),
  );
  const note: Finding = { action: 'unknown', summary: 'cannot list secrets (forbidden)', fields: [] };
  expect(planText(planOf(finding('deletes', 'Ingress', 'old'), ...resized, note), plain)).toBe(
    `Read 1,214 Databases and 1 child from cluster prod. Nothing there was changed.

  deletes  1 Ingress          shop/old
  changes  7 NetworkPolicies  label size changed  shop/p0, shop/p1, shop/p2 and 4 more
  unknown  cannot list secrets (forbidden)

Plan: 1 disruptive, 7 other, 1 unknown, in 10 min of simulated time. Details: --diff, --json
`,
  );
});

it('shows each field with --diff, and of a multi-line string only the lines that differ', () => {
  const fields = [
    { path: 'data.mode', before: 'slow', after: 'fast' },
    { path: 'data["db.conf"]', before: 'a\nb\nc\n', after: 'a\nB\nc\n' },
  ];
  expect(planText(planOf(finding('changes', 'ConfigMap', 'db', ...fields)), { ...plain, diff: true })).toContain(`
# changes ConfigMap shop/db: data.mode: slow → fast, data["db.conf"]: "a\\nb\\nc\\n" → "a\\nB\\nc\\n"
- data.mode: "slow"
+ data.mode: "fast"
  data["db.conf"]: (from line 2)
-   b
+   B
`);
});

it('keeps text from the cluster inside code in Markdown', () => {
  const text = '`` | @team [x](y)\n</details>\n```';
  const hostile = { ...finding('fails', 'Database', 'a', { path: 'data.x', after: text }), summary: text };
  expect(planMarkdown(planOf(hostile), { diff: true }).split('\n')).toEqual([
    '**Plan: 1 disruptive, 0 other, 0 unknown, in 10 min of simulated time.**',
    '',
    'Read 1,214 Databases and 1 child from `cluster prod`. Nothing there was changed.',
    '',
    '| Action | Objects | What | Which |',
    '| --- | --- | --- | --- |',
    '| **fails** | 1 `Database` | ```` `` \\| @team [x](y) </details> ``` ```` | `shop/a` |',
    '',
    '<details><summary>Diff</summary>',
    '',
    '````diff',
    '# fails Database shop/a: `` | @team [x](y) </details> ```',
    '  data.x:',
    '+   `` | @team [x](y)',
    '+   </details>',
    '+   ```',
    '````',
    '',
    '</details>',
    '',
  ]);
});

it.each<[string, (n: number) => Finding, RegExp]>([
  [
    'diffs',
    (n) =>
      finding('restarts', 'Deployment', `shop-${n}`, {
        path: 'spec.image',
        before: 'shop:1',
        after: '`'.repeat(n % 50),
      }),
    /<\/details>\n\nLeft out to fit into a comment: [\d,]+ of 2,000 diffs/,
  ],
  [
    'rows',
    (n) => ({ action: 'unknown', summary: `${n} ${'|'.repeat(n)}`, fields: [] }),
    /\|\n\nLeft out to fit into a comment: [\d,]+ of 2,000 rows/,
  ],
])('fits Markdown into a GitHub comment, and counts the %s that it leaves out', (_, findingOf, note) => {
  const markdown = planMarkdown(planOf(...Array.from({ length: 2_000 }, (_, n) => findingOf(n))), { diff: true });
  expect(markdown.length).toBeGreaterThan(60_000);
  expect(markdown.length).toBeLessThanOrEqual(65_536);
  expect(markdown).toMatch(note);
});

it.each([planText, planMarkdown])('reports what handlers skip under ctx.planning: %o', (format) => {
  const text = format({ ...planOf(), partlySimulated: 2 }, plain);
  expect(text).toContain('No changes seen in 10 min');
  expect(text).toContain('Not simulated: whatever the handlers skip under ctx.planning, for 2 objects.');
});
