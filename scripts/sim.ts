/** `npm run lab -- sim [NAME] ARGUMENTS…` runs `e2e/models/NAME/main.ts` with the arguments. Without a name, Raft is simulated. */
import { existsSync } from 'node:fs';
import { fileURLToPath } from 'node:url';

const isNamed = /^[a-z]+$/.test(process.argv[2] ?? '');
const name = isNamed ? process.argv[2] : 'raft';
const program = new URL(`../e2e/models/${name}/main.ts`, import.meta.url);
if (existsSync(program)) {
  process.argv.splice(1, isNamed ? 2 : 1, fileURLToPath(program));
  await import(program.href);
} else {
  console.error(`there is no model "${name}" in e2e/models; without a name, Raft is simulated`);
  process.exitCode = 2;
}
