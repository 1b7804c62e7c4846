/** Editors show a docstring for every export. A type checker would take seconds, so this follows the `export … from` lines itself. */
import { readFileSync } from 'node:fs';
import { resolve } from 'node:path';
import ts from 'typescript';
import { expect, it } from 'vitest';
import { publishedPackages } from '../packages.ts';
import { entries } from './api-report.ts';

const options = { module: ts.ModuleKind.NodeNext, customConditions: ['@k8sop/source'] };
const cache = new Map<string, readonly Export[]>();

interface Export {
  readonly name: string;
  readonly hasDocstring: boolean;
}

function exportsOf(file: string): readonly Export[] {
  const parse = (): ts.SourceFile =>
    ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest, true);
  const found = cache.get(file) ?? parse().statements.flatMap((statement) => exportsIn(statement, file));
  cache.set(file, found);
  return found;
}

function exportsIn(statement: ts.Statement, file: string): readonly Export[] {
  const hasDocstring = (node: ts.Node): boolean =>
    ts.getJSDocCommentsAndTags(node).some(({ comment }) => comment !== undefined);
  if (!ts.isExportDeclaration(statement)) {
    const nodes = ts.isVariableStatement(statement)
      ? statement.declarationList.declarations
      : [statement as ts.DeclarationStatement];
    return nodes
      .filter((node) => ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export)
      .map((node) => ({ name: node.name?.getText() ?? '', hasDocstring: hasDocstring(node) }));
  }
  const from = (statement.moduleSpecifier as ts.StringLiteral | undefined)?.text ?? '';
  if (from === 'typebox') return [];
  const { resolvedModule } = ts.resolveModuleName(
    from,
    file,
    options,
    ts.sys,
    undefined,
    undefined,
    ts.ModuleKind.ESNext,
  );
  const theirs = resolvedModule === undefined ? [] : exportsOf(resolvedModule.resolvedFileName);
  if (statement.exportClause === undefined || !ts.isNamedExports(statement.exportClause)) return theirs;
  return statement.exportClause.elements.map(({ name, propertyName = name }) => ({
    name: name.text,
    hasDocstring: theirs.some((declared) => declared.name === propertyName.text && declared.hasDocstring),
  }));
}

/** The entries of each published package. `internal` is not an API, and the generated types link to Kubernetes' reference. */
const published = new Set(publishedPackages().map(({ name }) => name));
const checked = [
  ...entries().filter(({ title }) => published.has(title.split('/', title.startsWith('@') ? 2 : 1).join('/'))),
  ...['index', 'testing'].map((entry) => ({
    title: `k8sop's ${entry}`,
    source: resolve(import.meta.dirname, `../../packages/tools/k8sop/src/${entry}.ts`),
  })),
];

it('reads the entries of all published packages', () => {
  const names = checked.flatMap(({ source }) => exportsOf(source).map(({ name }) => name));
  expect(names).toEqual(expect.arrayContaining(['Operator', 'testOperator', 'GrpcTransport', 'Deployment']));
});

it.each(checked)('every export of $title has a docstring', ({ source }) => {
  const undocumented = exportsOf(source).filter(({ hasDocstring }) => !hasDocstring);
  expect(undocumented.map(({ name }) => name)).toEqual([]);
});
