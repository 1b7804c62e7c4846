/**
 * Asks the project's TypeScript which kinds a module passes to `ctx`, and which calls it discards. It runs no code, and omits a call of
 * `ctx` whose types name no single kind.
 */
import {
  discardedCalls,
  hasProperty,
  inspectProject,
  placeOf,
  resolved,
  type SourceProblem,
  type TypeScriptProject,
} from '@k8sop/builders/internal/typescript';
import type { ContextCall } from '@k8sop/operator/internal/plan';
import type { CallExpression, Node, ObjectLiteralExpression, SourceFile, Type, TypeReference } from 'typescript-5.9';

type Method = ContextCall['method'] | 'applyAll';
type WrittenKind = Readonly<Partial<Record<'apiVersion' | 'kind', string | undefined>>>;

/** The position of each method's options. */
const optionsAt: Readonly<Record<Method, number>> = {
  apply: 1,
  applyAll: 1,
  delete: 2,
  get: 2,
  list: 1,
  prune: Infinity,
};

export interface ModuleCalls {
  readonly ofContext: readonly ContextCall[];
  readonly discarded: readonly SourceProblem[];
}

/** Reads `module` and the project's files that it imports. Both paths are absolute. @throws Error if the project cannot be read */
export function moduleCalls(config: string, module: string): ModuleCalls {
  const inspect = (project: TypeScriptProject): ModuleCalls => {
    const calls: ContextCall[] = [];
    const visit = (node: Node): void => {
      if (project.ts.isCallExpression(node)) calls.push(...callsOf(project, node));
      node.forEachChild(visit);
    };
    const files = [...importedFiles(project, module)];
    for (const file of files) visit(file);
    return { ofContext: calls, discarded: files.flatMap((file) => discardedCalls(project, file)) };
  };
  return inspectProject(config, inspect, module);
}

function importedFiles({ ts, checker, files }: TypeScriptProject, module: string): ReadonlySet<SourceFile> {
  const byName = new Map(files.map((file) => [file.fileName, file]));
  const first = byName.get(module);
  if (first === undefined) throw new Error('tsconfig.json does not include the module');
  const found = new Set([first]);
  for (const file of found) {
    for (const statement of file.statements) {
      const isImport = ts.isImportDeclaration(statement) || ts.isExportDeclaration(statement);
      if (!isImport || statement.moduleSpecifier === undefined) continue;
      const declaration = resolved(checker.getSymbolAtLocation(statement.moduleSpecifier)?.valueDeclaration);
      const imported = byName.get(declaration?.getSourceFile().fileName ?? '');
      if (imported !== undefined) found.add(imported);
    }
  }
  return found;
}

function callsOf(project: TypeScriptProject, call: CallExpression): readonly ContextCall[] {
  const { ts, checker } = project;
  if (!ts.isPropertyAccessExpression(call.expression)) return [];
  const { expression: ctx, name } = call.expression;
  if (!Object.hasOwn(optionsAt, name.text) || !hasProperty(project, ctx, 'reconcileId')) return [];
  const called = name.text as Method;
  const owner = literalOf(project, fieldOf(project, checker.getTypeAtLocation(ctx), 'resource'), 'kind');
  const options = optionsOf(project, call.arguments[optionsAt[called]]);
  const callsFor = (method: ContextCall['method'], kinds: readonly WrittenKind[]): readonly ContextCall[] =>
    kinds.flatMap(({ apiVersion, kind }) =>
      apiVersion && kind ? [{ ...placeOf(call), method, apiVersion, kind, owner, options }] : [],
    );
  if (called !== 'applyAll') return callsFor(called, kindsOf(project, call, called));
  return [...callsFor('apply', appliedKindsOf(project, call)), ...callsFor('prune', prunedKindsOf(project, call))].map(
    (one) => ({ ...one, within: called }),
  );
}

function kindsOf(
  project: TypeScriptProject,
  call: CallExpression,
  method: ContextCall['method'],
): readonly WrittenKind[] {
  const [first] = call.arguments;
  // TypeScript widens the strings of a plain manifest.
  const isPlain = method === 'apply' && call.typeArguments === undefined && first !== undefined;
  const written = isPlain && project.ts.isObjectLiteralExpression(first) ? stringsOf(project, first) : {};
  return objectTypesOf(project, call, method).map((type) => kindOfType(project, type, written));
}

function kindOfType(project: TypeScriptProject, type: Type | undefined, written: WrittenKind = {}): WrittenKind {
  return {
    apiVersion: literalOf(project, type, 'apiVersion') ?? written.apiVersion,
    kind: literalOf(project, type, 'kind') ?? written.kind,
  };
}

/** The kinds of the results of a `ctx.applyAll`, and those of the plain manifests that are written in its list. */
function appliedKindsOf(project: TypeScriptProject, call: CallExpression): readonly WrittenKind[] {
  const { ts, checker } = project;
  const [results] = checker.getTypeArguments(checker.getTypeAtLocation(call) as TypeReference);
  const [list] = call.arguments;
  const isWritten = call.typeArguments === undefined && list !== undefined && ts.isArrayLiteralExpression(list);
  const plain = isWritten ? [...list.elements].filter((item) => ts.isObjectLiteralExpression(item)) : [];
  const typed = itemsOf(project, results).map((type) => kindOfType(project, type));
  // The versions of TypeScript order the members of a union differently.
  return [...typed, ...plain.map((item) => stringsOf(project, item))].sort((a, b) =>
    String(a.kind).localeCompare(String(b.kind)),
  );
}

function prunedKindsOf(project: TypeScriptProject, call: CallExpression): readonly WrittenKind[] {
  const options = call.arguments[optionsAt.applyAll];
  const tokens = options && fieldOf(project, project.checker.getTypeAtLocation(options), 'pruneDespiteFailures');
  return itemsOf(project, tokens).map((token) => kindOfType(project, fieldOf(project, token, '~object')));
}

/** The types that the items of an array or a tuple may have. */
function itemsOf({ checker }: TypeScriptProject, lists: Type | undefined): readonly Type[] {
  const isList = (type: Type): boolean => checker.getPropertyOfType(type, 'length') !== undefined;
  return membersOf(lists)
    .filter(isList)
    .flatMap((list) => checker.getTypeArguments(list as TypeReference))
    .flatMap(membersOf);
}

/** The members of a union, or else the type itself. TypeScript 7 has other methods for that than 5 and 6. */
function membersOf(type: Type | undefined): readonly Type[] {
  if (type === undefined) return [];
  const native = type as { isUnionType?(): boolean; getTypes(): readonly Type[] } & Type;
  if (native.isUnionType !== undefined) return native.isUnionType() ? native.getTypes() : [type];
  return type.isUnion() ? type.types : [type];
}

/** The properties whose values are string literals. */
function stringsOf(
  { ts }: TypeScriptProject,
  { properties }: ObjectLiteralExpression,
): Readonly<Record<string, string>> {
  return Object.fromEntries(
    [...properties].flatMap((one) =>
      ts.isPropertyAssignment(one) && ts.isIdentifier(one.name) && ts.isStringLiteral(one.initializer)
        ? [[one.name.text, one.initializer.text]]
        : [],
    ),
  );
}

/** The types of the objects that a call concerns. */
function objectTypesOf(
  project: TypeScriptProject,
  call: CallExpression,
  method: ContextCall['method'],
): readonly (Type | undefined)[] {
  const { checker } = project;
  if (method === 'apply') return checker.getTypeArguments(checker.getTypeAtLocation(call) as TypeReference);
  const tokens = [...call.arguments].slice(0, method === 'prune' ? undefined : 1);
  const types = tokens.flatMap((token) =>
    project.ts.isSpreadElement(token) ? itemTypesOf(project, token.expression) : [checker.getTypeAtLocation(token)],
  );
  return types.map((type) => fieldOf(project, type, '~object'));
}

/** The types of the items of a constant list. `prune` accepts no plain array, because that may be empty. */
function itemTypesOf({ checker }: TypeScriptProject, list: Node): readonly Type[] {
  const type = checker.getTypeAtLocation(list);
  if (checker.getPropertyOfType(type, '0') === undefined) return [];
  return checker.getTypeArguments(type as TypeReference);
}

function optionsOf({ ts }: TypeScriptProject, argument: Node | undefined): ContextCall['options'] {
  if (argument === undefined) return {};
  if (!ts.isObjectLiteralExpression(argument)) return undefined;
  const options: Record<string, string> = {};
  for (const option of argument.properties) {
    if (option.name === undefined || !ts.isIdentifier(option.name)) return undefined;
    const value = ts.isPropertyAssignment(option) ? option.initializer : option.name;
    options[option.name.text] = ts.isStringLiteral(value) ? value.text : value.getText();
  }
  return options;
}

function fieldOf({ checker }: TypeScriptProject, type: Type | undefined, name: string): Type | undefined {
  const symbol = type && checker.getPropertyOfType(type, name);
  return symbol && checker.getNonNullableType(checker.getTypeOfSymbol(symbol));
}

function literalOf(project: TypeScriptProject, type: Type | undefined, name: string): string | undefined {
  return (fieldOf(project, type, name) as { readonly value?: string } | undefined)?.value;
}
