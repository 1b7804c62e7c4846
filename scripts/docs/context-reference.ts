/**
 * Writes docs/reference/context.md from the comments of `Context`, of its options and of its client.
 *
 *     node scripts/docs/context-reference.ts --write
 */
import { readFileSync, writeFileSync } from 'node:fs';
import { resolve } from 'node:path';
import ts from 'typescript';
import { nameOf, optionsOf, tableCell } from './option-reference.ts';

const root = resolve(import.meta.dirname, '../..');
export const contextReferencePath: string = resolve(root, 'docs/reference/context.md');

const read = (file: string): string => readFileSync(resolve(root, 'packages/runtime/src', file), 'utf8');

/** One row for each member of an interface, except those named in `except`. */
export function memberRows(
  source: string,
  name: string,
  prefix: string,
  except: readonly string[] = [],
): readonly string[] {
  const { statements } = ts.createSourceFile('members.ts', source, ts.ScriptTarget.Latest, true);
  const declaration = statements.filter(ts.isInterfaceDeclaration).find((found) => found.name.text === name);
  if (declaration === undefined) throw new Error(`there is no ${name}`);
  return declaration.members
    .filter((member) => !except.includes(member.name?.getText() ?? ''))
    .map((member) => {
      const [comment] = ts.getJSDocCommentsAndTags(member).filter(ts.isJSDoc);
      const errors = (comment?.tags ?? []).filter(ts.isJSDocThrowsTag).map((tag) => tableCell(tag.comment));
      const call = ts.isMethodSignature(member) ? `(${member.parameters.map(nameOf).join(', ')})` : '';
      return `| \`${prefix}.${member.name?.getText()}${call}\` | ${tableCell(comment?.comment)} | ${errors.join(' ')} |`;
    });
}

export function contextReference(): string {
  const context = read('controller/context/context.ts');
  const members = (rows: readonly string[]): string =>
    `| Member | Meaning | Throws |\n| --- | --- | --- |\n${rows.join('\n')}`;
  const calls = {
    ApplyOptions: '`apply`',
    PatchOptions: '`patch`',
    ReadOptions: '`get`, `list`',
    GetOptions: '`get`',
    ListOptions: '`list`',
    DeleteOptions: '`delete`',
  };
  const options = Object.entries(calls).flatMap(([name, call]) =>
    optionsOf(context, name).map(
      (option) => `| ${call} | \`${option.name}\` | ${option.standard} | ${option.meaning} |`,
    ),
  );
  return `# ctx

\`.reconcile()\` and \`.onDelete()\` receive a context. Its writes are [fenced](../concepts/leases.md), and its reads include them. \`npm run fix\`
generates this page from the sources.

## \`Context\`

${members(memberRows(context, 'Context', 'ctx'))}

## \`HandlerContext\`

An inline handler also has these calls. A named handler gets them by declaring its parameter as \`HandlerContext<typeof Kind>\`.

${members(memberRows(context, 'HandlerContext', 'ctx', ['planning']))}

## Options

| Call | Option | Default | Meaning |
| --- | --- | --- | --- |
${options.join('\n')}

\`delete\` also accepts \`propagationPolicy\`, and the preconditions \`uid\` and \`resourceVersion\`.

## \`ctx.client\`

A \`key\` is \`{ namespace, name }\`, and \`options\` must have a \`signal\`. \`get\` also accepts \`subresource\`. Writes also accept \`subresource\`, \`fieldManager\` and \`dryRun\`. They
are fenced only with \`fence: ctx.leadership\`. An error response throws a \`StatusError\`.

${members(memberRows(read('client/kube-client.ts'), 'KubeClient', 'ctx.client')).replaceAll(/ (Throws|---|) \|$/gm, '')}
`;
}

if (process.argv[1] === import.meta.filename && process.argv.includes('--write')) {
  writeFileSync(contextReferencePath, contextReference());
}
