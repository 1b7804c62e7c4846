/**
 * Writes docs/reference/builders.md from the docstrings of the builders: each one with its example and its methods.
 *
 *     node scripts/docs/builder-reference.ts --write
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { dirname, resolve } from 'node:path';
import ts from 'typescript';
import { tableCell } from './comment-text.ts';

const root = resolve(import.meta.dirname, '../..');
export const builderReferencePath: string = resolve(root, 'docs/reference/builders.md');

/** The base classes, each with the heading of its methods. */
const baseTitles: Readonly<Record<string, string>> = {
  Fluent: 'Every builder',
  ClusterManifest: 'Every object',
  NamespacedManifest: 'Namespaced objects',
  PodWorkload: 'Pods and workloads',
  SelectorWorkload: 'Workloads with a selector',
  JobWorkload: 'Jobs and CronJobs',
  NetworkPolicyRule: 'NetworkPolicy rules',
  AdmissionPolicy: 'Admission policies',
  AdmissionPolicyBinding: 'Admission policy bindings',
  StringMap: 'Maps of strings',
};

/** The introduction names these groups of methods, so the builders do not link to them. */
const introduced: ReadonlySet<string> = new Set(['Every builder', 'Every object', 'Namespaced objects']);

interface Builder {
  readonly name: string;
  readonly description: string;
  readonly example: string;
  /** Constructors and static methods first, as table rows. */
  readonly rows: readonly string[];
  readonly bases: readonly ts.ClassDeclaration[];
}

export function builderReference(): string {
  const builders = exportedBuilders();
  const names = builders.map(({ name }) => name);
  const bases = new Map(builders.flatMap((builder) => builder.bases).map((base) => [base.name?.text, base]));
  const shared = Object.entries(baseTitles).map(
    ([name, title]) => `### ${title}\n\n${table((bases.get(name)?.members ?? []).flatMap((member) => rowOf(member)))}`,
  );
  return [
    '# Builders\n',
    '<!-- npm run fix generates this page from the sources. -->\n',
    'Import builders from [`@k8sop/builders`](../../packages/builders/README.md). Every method returns a new builder. Its docstring,\n' +
      'which your editor shows, has the details. A method whose type accepts `undefined` usually skips it, but a call that narrows access\n' +
      '[rejects a missing value](manifest-checks.md#values-that-mean-all).\n',
    'The methods of [every builder](#every-builder) include `.set()`, `.edit()`, `.merge()` and `.patch()`, which reach the fields that have no\n' +
      'method. A kind also has the methods of [every object](#every-object), and `.namespace()` unless it is cluster-scoped. `from()`, as in\n' +
      '`Deployment.from(object)` or `Probe.from(value)`, wraps an existing value. It adds no defaults, and keeps unknown fields.\n',
    `${names.map(link).join(',\n')}\n`,
    ...builders.map((builder) => section(builder, names)),
    '## Shared methods\n',
    ...shared,
  ].join('\n');
}

function section({ name, description, example, rows, bases }: Builder, names: readonly string[]): string {
  const used = names.filter((each) => new RegExp(`(new |(?<![.'\\w]))${each}[(.]`).test(example));
  const inherited = bases.flatMap((base) => {
    const title = baseTitles[base.name?.text ?? ''];
    if (title === undefined) throw new Error(`add the base class ${base.name?.text} to baseTitles`);
    return introduced.has(title) ? [] : [link(title)];
  });
  return [
    `## ${name}\n\n${description}\n`,
    `\`\`\`ts\nimport { ${used.join(', ')} } from '@k8sop/builders';\n\n${withResultAssigned(example)};\n\`\`\`\n`,
    ...(rows.length === 0 ? [] : [table(rows)]),
    ...(inherited.length === 0 ? [] : [`More methods: ${inherited.join(', ')}.\n`]),
  ].join('\n');
}

/** A docstring's example ends in an expression, such as `new Role(…)` or `Probe.http(…)`. As a statement, that would be a discarded call. */
function withResultAssigned(example: string): string {
  return example.replace(
    /^(?:new )?([A-Z])(\w+)/m,
    (start, initial: string, rest: string) => `const ${initial.toLowerCase()}${rest} = ${start}`,
  );
}

function link(title: string): string {
  return `[${title}](#${title.toLowerCase().replaceAll(' ', '-')})`;
}

function table(rows: readonly string[]): string {
  return `| Call | Meaning | Default |\n| --- | --- | --- |\n${rows.join('\n')}\n`;
}

/** Every capitalised value that the entry exports, except the error class, in alphabetical order. */
function exportedBuilders(): Builder[] {
  const index = parse(resolve(root, 'packages/builders/src/index.ts'));
  const builders = index.statements
    .filter(ts.isExportDeclaration)
    .flatMap(({ isTypeOnly, exportClause, moduleSpecifier }) => {
      if (isTypeOnly || exportClause === undefined || !ts.isNamedExports(exportClause)) return [];
      return exportClause.elements
        .filter((element) => !element.isTypeOnly && /^(?!BuilderError)[A-Z]/.test(element.name.text))
        .map(({ name }) => builderOf(name.text, imported(index, moduleSpecifier)));
    });
  return builders.sort((a, b) => (a.name < b.name ? -1 : 1));
}

/** A builder is a class, or a class `NameBuilder` behind a type `Name` and a constant that declares its constructors. */
function builderOf(name: string, file: ts.SourceFile): Builder {
  const declaration = classIn(file, name) ?? classIn(file, `${name}Builder`);
  if (declaration === undefined) throw new Error(`${file.fileName} has no class ${name}`);
  const alias = file.statements.filter(ts.isTypeAliasDeclaration).find((each) => each.name.text === name);
  const constant = file.statements
    .filter(ts.isVariableStatement)
    .flatMap(({ declarationList }) => [...declarationList.declarations])
    .find((each) => each.name.getText() === name)?.type;
  const facade: readonly ts.TypeNode[] =
    constant === undefined ? [] : ts.isIntersectionTypeNode(constant) ? constant.types : [constant];
  const creators = facade.flatMap((type) => (ts.isTypeLiteralNode(type) ? [...type.members] : []));
  const members = declaration.members.filter((member) => constant === undefined || !isCreator(member));
  const doc = ts.getTextOfJSDocComment(docOf(alias ?? declaration)?.comment) ?? '';
  const [description = '', example] = doc.split(/\n\n(?= {4})/);
  if (example === undefined) throw new Error(`the docstring of ${name} needs an indented example`);
  return {
    name,
    description: description.replaceAll('\n', ' '),
    example: example.replaceAll(/^ {4}/gm, ''),
    rows: [...creators, ...members].flatMap((member) => rowOf(member, name)),
    bases: basesOf(declaration),
  };
}

function isCreator(member: ts.Declaration): boolean {
  return !ts.isMethodDeclaration(member) || (ts.getCombinedModifierFlags(member) & ts.ModifierFlags.Static) !== 0;
}

/**
 * A row for a public constructor or method. An overload has its own row if it has a description. The introduction describes `from()`, and
 * the examples show the constructors that take at most a name.
 */
function rowOf(member: ts.ClassElement | ts.TypeElement, owner = 'Kind'): string[] {
  if (!ts.isFunctionLike(member) || ts.isAccessor(member)) return [];
  if ((ts.getCombinedModifierFlags(member) & ts.ModifierFlags.NonPublicAccessibilityModifier) !== 0) return [];
  const doc = docOf(member);
  const method = member.name?.getText();
  const isOverloaded = member.parent.forEachChild(
    (other) => other !== member && ts.isMethodDeclaration(other) && other.name.getText() === method,
  );
  if (doc?.comment === undefined && isOverloaded === true) return [];
  const callee = method === undefined ? `new ${owner}` : `${isCreator(member) ? owner : ''}.${method}`;
  const parameters = member.parameters
    .filter(({ name }) => name.getText() !== 'this')
    .map(({ name, dotDotDotToken, questionToken, initializer }) => {
      const isOptional = (questionToken ?? initializer) !== undefined;
      return `${dotDotDotToken === undefined ? '' : '...'}${name.getText()}${isOptional ? '?' : ''}`;
    });
  const isObvious =
    method === undefined ? ['', 'name'].includes(parameters.join()) : method === 'from' && isCreator(member);
  if (isObvious) return [];
  const byDefault = doc?.tags?.find(({ tagName }) => tagName.text === 'default')?.comment;
  return [
    `| \`${callee}(${parameters.join(', ')})\` | ${firstSentence(tableCell(doc?.comment))} | ${tableCell(byDefault)} |`,
  ];
}

function firstSentence(text: string): string {
  return text.replace(/(?<=\.) [A-Z`].*/, '');
}

/** Nearest first. */
function basesOf(declaration: ts.ClassDeclaration): ts.ClassDeclaration[] {
  const name = declaration.heritageClauses?.[0]?.types[0]?.expression.getText();
  if (name === undefined) return [];
  const file = declaration.getSourceFile();
  const from = file.statements
    .filter(ts.isImportDeclaration)
    .find(({ importClause }) => new RegExp(`\\b${name}\\b`).test(importClause?.getText() ?? ''));
  const base = classIn(from === undefined ? file : imported(file, from.moduleSpecifier), name);
  return base === undefined ? [] : [base, ...basesOf(base)];
}

function docOf(node: ts.Node): ts.JSDoc | undefined {
  return ts.getJSDocCommentsAndTags(node).find(ts.isJSDoc);
}

function classIn(file: ts.SourceFile, name: string): ts.ClassDeclaration | undefined {
  return file.statements.filter(ts.isClassDeclaration).find((each) => each.name?.text === name);
}

function imported(importer: ts.SourceFile, specifier: ts.Expression | undefined): ts.SourceFile {
  return parse(resolve(dirname(importer.fileName), specifier?.getText().slice(1, -1) ?? ''));
}

function parse(path: string): ts.SourceFile {
  return ts.createSourceFile(path, readFileSync(path, 'utf8'), ts.ScriptTarget.Latest, true);
}

if (process.argv[1] === import.meta.filename && process.argv.includes('--write')) {
  writeFileSync(builderReferencePath, builderReference());
}
