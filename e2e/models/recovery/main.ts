/** Runs `checkRecovery` on the operators of the manual and the samples: `npm run lab -- sim recovery [FILTER] [--json]`. */
import { parseArgs } from 'node:util';
import { checkRecovery } from '@k8sop/operator/testing';
import { recoveryCases } from './cases.ts';
import { loadExample } from './load-example.ts';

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
    const declared = await loadExample(found);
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
