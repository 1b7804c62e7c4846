/** Editors show a docstring for every export. The generated types link to Kubernetes' reference instead. */
import ts from 'typescript';
import { expect, it } from 'vitest';
import { entries, graph } from './api-report.ts';
import type { Target } from './declaration-graph.ts';

function isUndocumented(target: Target): boolean {
  if (target.type !== 'declaration') return false;
  const nodes = target.statements.flatMap((statement): readonly ts.Node[] =>
    ts.isVariableStatement(statement) ? statement.declarationList.declarations : [statement],
  );
  return !nodes.flatMap((node) => ts.getJSDocCommentsAndTags(node)).some(({ comment }) => comment !== undefined);
}

it('reads the entries of all published packages', () => {
  const names = entries().flatMap(({ source }) => [...graph.exportsOf(source).keys()]);
  expect(names).toEqual(expect.arrayContaining(['Operator', 'testOperator', 'GrpcTransport', 'Deployment']));
});

it.each(entries())('every export of $title has a docstring', ({ source }) => {
  const undocumented = [...graph.exportsOf(source)].filter(([, target]) => isUndocumented(target));
  expect(undocumented.map(([name]) => name)).toEqual([]);
});
