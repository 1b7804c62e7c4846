/** Traces values back through variables, imports, chains of calls and functions, as far as the syntax shows. */
import type { Node } from 'typescript-5.9';
import { declarationOf, hasProperty, passedOperands, resolved, resultsOf } from './syntax-questions.ts';
import type { TypeScriptProject } from './typescript-project.ts';

/** `SymbolFlags.Alias`, which TypeScript 7 does not export with its syntax. */
const aliasFlag = 1 << 21;

/** The expressions whose values `values` may be or contain, with `values` themselves. */
export function originsOf(project: TypeScriptProject, values: readonly Node[]): ReadonlySet<Node> {
  const origins = new Set(values);
  for (const node of origins) for (const source of sourcesOf(project, node)) origins.add(source);
  return origins;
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
  const declaration = declarationOf(project, node.expression);
  const receiver = ts.isPropertyAccessExpression(node.expression) ? [node.expression.expression] : [];
  return [...receiver, ...(declaration === undefined ? [] : resultsOf(project, declaration))];
}

function initializerOf(
  { ts, checker }: TypeScriptProject,
  symbol: ReturnType<TypeScriptProject['checker']['getSymbolAtLocation']>,
): readonly Node[] {
  const target = symbol !== undefined && (symbol.flags & aliasFlag) !== 0 ? checker.getAliasedSymbol(symbol) : symbol;
  const declaration = resolved(target?.valueDeclaration);
  if (declaration === undefined) return [];
  if (ts.isExportAssignment(declaration)) return [declaration.expression];
  if (ts.isPropertyAssignment(declaration) || ts.isShorthandPropertyAssignment(declaration)) return [declaration];
  return ts.isVariableDeclaration(declaration) && declaration.initializer !== undefined
    ? [declaration.initializer]
    : [];
}
