/** `npm run bench -- NAME OPTIONS…` runs `bench/NAME.ts` of the repository or of a package. */
import { spawnSync } from 'node:child_process';
import { globSync } from 'node:fs';

const [name = '', ...options] = process.argv.slice(2);
const [program] = globSync([`packages/{*,internal/*,tools/*}/bench/${name}.ts`, `bench/${name}.ts`]);
if (program === undefined) {
  console.error(`there is no benchmark "${name}"; docs/performance.md names them`);
  process.exit(2);
}
process.exitCode =
  spawnSync('node', ['--conditions=@k8sop/source', program, ...options], { stdio: 'inherit' }).status ?? 1;
