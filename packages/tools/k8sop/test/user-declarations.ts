/** Compiles a user's library with `declaration: true` against installed packages, and then checks what it emitted. */
import { existsSync, globSync, readFileSync } from 'node:fs';
import { dirname, join } from 'node:path';
import ts from 'typescript';
import type { EmptyProject } from '../../cli/test/empty-project.ts';
import { fromHere } from './new-operator.ts';

/** Writes `library.ts`. Returns its declarations, and the errors of emitting and of importing them. */
export async function emitLibrary(project: EmptyProject, source: string): Promise<{ emitted: string; errors: string }> {
  await project.write('library.ts', source);
  const compiler = join(dirname(fromHere.resolve('typescript-7/package.json')), 'bin/tsc');
  const types = existsSync(join(project.folder, 'node_modules/@types/node')) ? ['--types', 'node'] : [];
  const options = [
    ...types,
    '--ignoreConfig',
    '--strict',
    '--skipLibCheck',
    '--module',
    'nodenext',
    '--pretty',
    'false',
  ];
  const tsc = async (...args: string[]): Promise<string> =>
    (await project.run(process.execPath, compiler, ...options, ...args)).stdout;
  const errors = await tsc('--declaration', '--emitDeclarationOnly', '--outDir', 'lib', 'library.ts');
  if (errors !== '') return { emitted: '', errors };
  const emitted = readFileSync(join(project.folder, 'lib/library.d.ts'), 'utf8');
  await project.write('emitted.ts', emitted); // skipLibCheck would skip a .d.ts
  return { emitted, errors: await tsc('--noEmit', 'emitted.ts') };
}

/**
 * A library that exports one inferred value for every class, interface and exported type alias in the packages' declaration files, whether or
 * not an entry exports it. The values come from `inferred.d.ts`, so the compiler must find each type's name on its own.
 */
export async function libraryOfEveryType(project: EmptyProject, packages: readonly string[]): Promise<string> {
  const files = globSync(
    packages.map((name) => `node_modules/${name}/dist/**/*.d.ts`),
    { cwd: project.folder },
  );
  const types = files.flatMap((file, index) => typesOf(join(project.folder, file)).map((type) => `m${index}.${type}`));
  const imports = files.map((file, index) => `import type * as m${index} from './${file.replace(/\.d\.ts$/, '.js')}';`);
  const values = types.map((type, index) => `export declare const v${index}: { readonly of: ${type} };`);
  await project.write('inferred.d.ts', [...imports, ...values].join('\n'));
  return [
    ...packages.map((name) => `import '${name}';`),
    "import * as inferred from './inferred.js';",
    ...types.map((_, index) => `export const v${index} = inferred.v${index}.of;`),
  ].join('\n');
}

/** Such as `Operator<any, any>`. */
function typesOf(file: string): string[] {
  const { statements } = ts.createSourceFile(file, readFileSync(file, 'utf8'), ts.ScriptTarget.Latest);
  return statements
    .filter((node) => ts.isClassDeclaration(node) || ts.isInterfaceDeclaration(node) || ts.isTypeAliasDeclaration(node))
    .filter(
      (node) => !ts.isTypeAliasDeclaration(node) || (ts.getCombinedModifierFlags(node) & ts.ModifierFlags.Export) !== 0,
    )
    .map(({ name, typeParameters }) => {
      const required = typeParameters?.filter((parameter) => parameter.default === undefined) ?? [];
      return `${name?.text}${required.length === 0 ? '' : `<${required.map(() => 'any').join(', ')}>`}`;
    });
}
