/** Declarations of built packages: one file for each source that an entry's types reach. */
import { existsSync, mkdirSync, readFileSync, writeFileSync } from 'node:fs';
import { dirname, join, relative } from 'node:path';
import ts from 'typescript';

const specifier = /(\bfrom |\bimport\(|^import )(['"])([^'"]+)\2/gm;
/** Not type aliases: the compiler inlines those that it cannot import. */
const unexported = /^(?=interface |declare (?!global |module ))/gm;

export interface DeclarationOptions {
  /** Holds all sources. */
  readonly root: string;
  readonly dist: string;
  /** Path below `dist` without extension → its source. */
  readonly entries: ReadonlyMap<string, string>;
  /** Names of packages that are part of this one → their sources. @default none: packages are imported */
  readonly sources?: ReadonlyMap<string, string>;
  /** The first line of each entry. @default none */
  readonly header?: string;
}

/**
 * Writes `ENTRY.d.ts` for each entry, and the files that they import below `internal/types`.
 *
 * A user's own declarations must be able to name every type that the compiler infers, and the compiler names a type by the file that
 * declares it. So an entry is declared at its public path, and an internal file exports all of its declarations. Each `package.json`
 * exports `./internal/types/*`, for types only.
 */
export function writeDeclarations(options: DeclarationOptions): void {
  const { root, dist, entries, sources = new Map<string, string>(), header = '' } = options;
  const entryOf = new Map([...entries].map(([entry, source]) => [source, entry]));
  const inPackage = (source: string): string => relative(root, source).replace(/^(?:\w+\/)?([\w-]+)\/src\//, '$1/');
  const internal = (source: string): string => join('internal/types', inPackage(source)).replace(/(\.d)?\.[jt]s$/, '');
  const place = (source: string): string => join(dist, entryOf.get(source) ?? internal(source));
  const from = (file: string, target: string): string => relative(dirname(file), target).replace(/^(?!\.)/, './');

  const pending = [...entries.values()];
  const written = new Set<string>();
  for (let source = pending.pop(); source !== undefined; source = pending.pop()) {
    if (written.has(source)) continue;
    written.add(source);
    const file = `${place(source)}.d.ts`;
    const text = declarationOf(source).replaceAll(specifier, (whole, before: string, quote: string, name: string) => {
      const target = name.startsWith('.') ? join(dirname(source), name) : sources.get(name);
      if (target === undefined) return whole;
      pending.push(target);
      return `${before}${quote}${from(file, place(target))}.js${quote}`;
    });
    mkdirSync(dirname(file), { recursive: true });
    writeFileSync(file, entryOf.has(source) ? header + text : text.replaceAll(unexported, 'export '));
  }
}

/** Sources are written so that each file's types can be derived from that file alone (`isolatedDeclarations`). */
function declarationOf(source: string): string {
  const generated = source.replace(/\.js$/, '.d.ts');
  if (source !== generated || !existsSync(source)) return readFileSync(generated, 'utf8');
  const { outputText, diagnostics = [] } = ts.transpileDeclaration(readFileSync(source, 'utf8'), {
    fileName: source,
    reportDiagnostics: true,
    compilerOptions: { target: ts.ScriptTarget.ES2023, isolatedDeclarations: true, stripInternal: true },
  });
  const [problem] = diagnostics;
  if (problem !== undefined)
    throw new Error(`${source}: ${ts.flattenDiagnosticMessageText(problem.messageText, '\n')}`);
  return (
    outputText
      .replaceAll(/^import ['"].*\n/gm, '') // declarations need no side-effect imports
      // From one file alone, TypeScript declares a method named by a symbol as a property too.
      .replaceAll(/^ *\[(Symbol\.\w+)\]: .*\n/gm, (line, name: string) =>
        outputText.includes(`[${name}](`) ? '' : line,
      )
  );
}
