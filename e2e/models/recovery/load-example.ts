/** Loads the code of the manual and the samples. A code block is evaluated again for each call, so its variables start fresh. */
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { runInThisContext } from 'node:vm';
import { codeBlocks } from '../../../scripts/docs/markdown.ts';
import type { Declarations, RecoveryCase } from './cases.ts';

const root = new URL('../../../', import.meta.url);

export function codeOf(page: string): readonly string[] {
  return codeBlocks(readFileSync(new URL(page, root), 'utf8')).map(({ code }) => code);
}

/** The exports of a module, or the top-level constants of a code block without its test. */
export async function loadExample({ file, marker = '' }: Pick<RecoveryCase, 'file' | 'marker'>): Promise<Declarations> {
  if (!file.endsWith('.md')) return (await import(new URL(file, root).href)) as Declarations;
  const block = codeOf(file).find((code) => code.includes(marker));
  if (block === undefined) throw new Error('no code block contains the marker');
  // Under Vitest, a module of its own would import a second copy of the packages.
  const body = stripTypeScriptTypes(block.split('// In a test')[0] ?? '')
    .replaceAll(/^import (\{[^}]*\}) from ('.*');/gm, 'const $1 = await importModule($2);')
    .replaceAll(/^export /gm, '');
  const names = body.match(/(?<=^const )\w+/gm) ?? [];
  const evaluate = runInThisContext(
    `'use strict'; async (importModule) => {${body}\nreturn { ${names.join()} };}`,
    file,
  );
  return (await evaluate(importModule)) as Declarations;
}

function importModule(name: string): Promise<unknown> {
  if (!name.startsWith('k8sop')) return import(name);
  const entry = name === 'k8sop' ? 'index' : name.split('/').at(-1);
  return import(new URL(`packages/tools/k8sop/src/${entry}.ts`, root).href);
}
