/** Runs `checkRecovery` on the operators of the manual and the samples: `npm run sim -- recovery [FILTER] [--json]`. */
import { readFileSync } from 'node:fs';
import { stripTypeScriptTypes } from 'node:module';
import { parseArgs } from 'node:util';
import { checkRecovery } from '@k8sop/operator/testing';
import { codeBlocks } from '../../../scripts/docs/markdown.ts';
import { type Declarations, type RecoveryCase, recoveryCases } from './cases.ts';

const root = new URL('../../../', import.meta.url);
const { values, positionals } = parseArgs({
  options: { json: { type: 'boolean', default: false } },
  allowPositionals: true,
});
const cases = recoveryCases.filter(({ file, marker = '' }) => `${file} ${marker}`.includes(positionals[0] ?? ''));
let runs = 0;
let violations = 0;

for (const found of cases) {
  const { file, marker = '', scenario, options } = found;
  try {
    const declared = await load(found);
    const operator = declared[found.operator ?? 'operator'];
    const { writes, faults } = await checkRecovery(operator, (t) => scenario(t, declared), {
      rights: 'manifests',
      budget: Number.POSITIVE_INFINITY,
      ...options,
    });
    runs += faults.length;
    console.log(`ok      ${file} ${marker}: ${writes.length} writes, ${faults.length} faults`);
  } catch (error) {
    violations += 1;
    console.log(`FAILED  ${file} ${marker}: ${String(error)}`);
  }
}
if (values.json) console.log(JSON.stringify({ operators: cases.length, runs, violations }));
process.exitCode = violations > 0 || cases.length === 0 ? 1 : 0;

/** The exports of a module, or the top-level constants of a code block without its test. */
async function load({ file, marker = '' }: RecoveryCase): Promise<Declarations> {
  const url = new URL(file, root);
  if (file.endsWith('.ts')) return (await import(url.href)) as Declarations;
  const block = codeBlocks(readFileSync(url, 'utf8')).find(({ code }) => code.includes(marker));
  if (block === undefined) throw new Error('no code block contains the marker');
  const source = stripTypeScriptTypes(block.code.split('// In a test')[0] ?? '')
    .replaceAll(/^const /gm, 'export const ')
    .replaceAll(/from 'k8sop(?:\/builders)?\/(\w+)'|from 'k8sop'/g, (_, entry: string = 'index') => {
      return `from '${new URL(`packages/k8sop/src/${entry}.ts`, root).href}'`;
    });
  return (await import(`data:text/javascript,${encodeURIComponent(source)}`)) as Declarations;
}
