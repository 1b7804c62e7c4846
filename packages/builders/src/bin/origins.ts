/** Traces values back through variables, imports, chains of calls and functions, as far as the syntax shows. */
import type { CallExpression, Node } from 'typescript-5.9';
import {
  declarationOf,
  definitionOf,
  hasProperty,
  type NameSymbol,
  passedOperands,
  resultsOf,
} from './syntax-questions.ts';
import type { TypeScriptProject } from './typescript-project.ts';

/** The expressions whose values `values` may be or contain, with `values` themselves. */
export function originsOf(project: TypeScriptProject, values: readonly Node[]): ReadonlySet<Node> {
  return reachable(values, (node) => sourcesOf(project, node));
}

/** The functions that `value` may be, also where a declared type hides them, or a factory returns them. */
export function functionsOf(project: TypeScriptProject, value: Node): readonly Node[] {
  const origins = reachable([value], (node) =>
    project.ts.isCallExpression(node) ? returnedBy(project, node) : sourcesOf(project, node),
  );
  return [...new Set([...origins].flatMap((node) => declarationOf(project, node) ?? []))];
}

function reachable(starts: readonly Node[], step: (node: Node) => readonly Node[]): ReadonlySet<Node> {
  const found = new Set(starts);
  for (const node of found) for (const next of step(node)) found.add(next);
  return found;
}

function sourcesOf(project: TypeScriptProject, node: Node): readonly Node[] {
  const { ts, checker } = project;
  if (ts.isIdentifier(node)) return initializerOf(project, checker.getSymbolAtLocation(node));
  if (ts.isPropertyAccessExpression(node)) return initializerOf(project, checker.getSymbolAtLocation(node.name));
  if (ts.isShorthandPropertyAssignment(node))
    return initializerOf(project, checker.getShorthandAssignmentValueSymbol(node));
  if (ts.isPropertyAssignment(node)) return [node.initializer];
  if (ts.isArrayLiteralExpression(node)) return [...node.elements];
  if (ts.isObjectLiteralExpression(node)) return [...node.properties];
  if (ts.isSpreadElement(node) || ts.isAsExpression(node) || ts.isSatisfiesExpression(node)) return [node.expression];
  if (!ts.isCallExpression(node)) return passedOperands(project, node);
  if (!hasProperty(project, node, 'adoptExisting')) return [];
  const receiver = ts.isPropertyAccessExpression(node.expression) ? [node.expression.expression] : [];
  return [...receiver, ...returnedBy(project, node)];
}

function returnedBy(project: TypeScriptProject, call: CallExpression): readonly Node[] {
  const declaration = declarationOf(project, call.expression);
  return declaration === undefined ? [] : resultsOf(project, declaration);
}

function initializerOf(project: TypeScriptProject, symbol: NameSymbol): readonly Node[] {
  const { ts } = project;
  const declaration = definitionOf(project, symbol);
  if (declaration === undefined) return [];
  if (ts.isExportAssignment(declaration)) return [declaration.expression];
  if (ts.isPropertyAssignment(declaration) || ts.isShorthandPropertyAssignment(declaration)) return [declaration];
  return ts.isVariableDeclaration(declaration) && declaration.initializer !== undefined
    ? [declaration.initializer]
    : [];
}
