/**
 * What a source file exports, and which other declarations each export names. It reads one file at a time, as `isolatedDeclarations`
 * allows, and sees what a packed `.d.ts` has: no bodies, no private members, and nothing that is marked as internal.
 */
import { readFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import ts from 'typescript';

/** All statements of one name in one file, such as a type and a value, or overloads. Each exists once, so they compare by identity. */
export interface Declaration {
  readonly type: 'declaration';
  readonly name: string;
  readonly path: string;
  readonly statements: readonly ts.Statement[];
}

/** A name of a module that the graph does not enter. `*` stands for all of its names. */
export interface Foreign {
  readonly type: 'foreign';
  readonly name: string;
  readonly module: string;
}

/** The result of `export * as`. */
export interface Namespace {
  readonly type: 'namespace';
  readonly members: ReadonlyMap<string, Target>;
}

export type Target = Declaration | Foreign | Namespace;

interface Module {
  readonly file: ts.SourceFile;
  readonly declarations: ReadonlyMap<string, Declaration>;
}

export class DeclarationGraph {
  readonly #sources: ReadonlyMap<string, string>;
  readonly #modules = new Map<string, Module>();
  readonly #exports = new Map<string, ReadonlyMap<string, Target>>();

  /** @param sources The specifiers that the graph enters, with their files. It also enters each relative import that is not generated. */
  constructor(sources: ReadonlyMap<string, string>) {
    this.#sources = sources;
  }

  exportsOf(path: string): ReadonlyMap<string, Target> {
    const found = this.#exports.get(path) ?? this.#readExports(path);
    this.#exports.set(path, found);
    return found;
  }

  /** Everything that `declaration` names. Globals and type parameters are left out. */
  usesOf({ path, statements }: Declaration): Target[] {
    const uses: (Target | undefined)[] = [];
    const visit = (node: ts.Node): void => {
      const [first, second] = namesAt(node);
      if (ts.isImportTypeNode(node) && ts.isLiteralTypeNode(node.argument)) {
        uses.push(this.#imported(path, node.argument.literal, first ?? '*'));
      } else if (first !== undefined) {
        const target = this.#inScope(path, first);
        uses.push(target?.type === 'namespace' && second !== undefined ? target.members.get(second) : target);
      }
      node.forEachChild(visit);
    };
    statements.forEach(visit);
    return uses.filter((use) => use !== undefined);
  }

  #readExports(path: string): ReadonlyMap<string, Target> {
    const { file, declarations } = this.#module(path);
    const own = [...declarations].filter(([, { statements }]) => statements.some(isExported));
    const passedOn = file.statements.filter(ts.isExportDeclaration).flatMap((one) => this.#exportedBy(one, path));
    return new Map([...passedOn, ...own]);
  }

  #exportedBy({ exportClause, moduleSpecifier: from }: ts.ExportDeclaration, path: string): [string, Target][] {
    if (exportClause !== undefined && ts.isNamedExports(exportClause)) {
      return exportClause.elements.map(({ name, propertyName: { text: local } = name }) => {
        const target = from === undefined ? this.#inScope(path, local) : this.#imported(path, from, local);
        if (target === undefined) throw new Error(`${path} exports ${local}, which has no declaration`);
        return [name.text, target];
      });
    }
    const all = this.#imported(path, from as ts.Expression, '*') as Foreign | Namespace;
    if (exportClause !== undefined) return [[exportClause.name.text, all]];
    return all.type === 'namespace' ? [...all.members] : [[`* ${all.module}`, all]];
  }

  #inScope(path: string, name: string): Target | undefined {
    const { file, declarations } = this.#module(path);
    for (const { importClause, moduleSpecifier } of file.statements.filter(ts.isImportDeclaration)) {
      const imported = importedAs(name, importClause);
      if (imported !== undefined) return this.#imported(path, moduleSpecifier, imported);
    }
    return declarations.get(name);
  }

  #imported(importer: string, specifier: ts.Node, name: string): Target | undefined {
    const { text: module } = specifier as ts.StringLiteral;
    const source = module.startsWith('.') ? resolve(dirname(importer), module) : this.#sources.get(module);
    if (source === undefined) return { type: 'foreign', name, module };
    if (source.includes('/src/gen/')) return { type: 'foreign', name, module: source.replace(/^.*\/src\//, './') };
    return name === '*' ? { type: 'namespace', members: this.exportsOf(source) } : this.exportsOf(source).get(name);
  }

  #module(path: string): Module {
    const module = this.#modules.get(path) ?? readModule(path);
    this.#modules.set(path, module);
    return module;
  }
}

function readModule(path: string): Module {
  const compilerOptions = { target: ts.ScriptTarget.ES2023, declaration: true, stripInternal: true };
  const { outputText } = ts.transpileDeclaration(readFileSync(path, 'utf8'), { fileName: path, compilerOptions });
  const file = ts.createSourceFile(path.replace(/\.ts$/, '.d.ts'), outputText, ts.ScriptTarget.ES2023, true);
  const declarations = new Map<string, Declaration>();
  for (const [name, statements] of Map.groupBy(file.statements, nameOf)) {
    if (name !== undefined) declarations.set(name, { type: 'declaration', name, path, statements });
  }
  return { file, declarations };
}

function nameOf(statement: ts.Statement): string | undefined {
  if (ts.isVariableStatement(statement)) return statement.declarationList.declarations[0]?.name.getText();
  return (statement as ts.DeclarationStatement).name?.getText();
}

function isExported(statement: ts.Statement): boolean {
  const modifiers = ts.canHaveModifiers(statement) ? ts.getModifiers(statement) : undefined;
  return modifiers?.some(({ kind }) => kind === ts.SyntaxKind.ExportKeyword) ?? false;
}

/** The name that the imported module has for `local`. */
function importedAs(local: string, clause: ts.ImportClause | undefined): string | undefined {
  const bindings = clause?.namedBindings;
  if (clause?.name?.text === local) return 'default';
  if (bindings === undefined) return undefined;
  if (ts.isNamespaceImport(bindings)) return bindings.name.text === local ? '*' : undefined;
  const element = bindings.elements.find(({ name }) => name.text === local);
  return element && (element.propertyName ?? element.name).text;
}

/** The parts of the dotted name to which `node` refers, if any. */
function namesAt(node: ts.Node): readonly string[] {
  if (ts.isTypeReferenceNode(node)) return node.typeName.getText().split('.');
  if (ts.isTypeQueryNode(node)) return node.exprName.getText().split('.');
  if (ts.isImportTypeNode(node)) return node.qualifier?.getText().split('.') ?? [];
  const hasExpression = ts.isExpressionWithTypeArguments(node) || ts.isComputedPropertyName(node);
  return hasExpression ? node.expression.getText().split('.') : [];
}
