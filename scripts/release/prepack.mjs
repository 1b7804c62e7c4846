/** `prepack` of each `@k8sop/*` package: rejects a file that nobody could install, and adds the licenses. */
import { copyFileSync, existsSync, readFileSync } from 'node:fs';

const { name, dependencies = {} } = JSON.parse(readFileSync('package.json', 'utf8'));
const isPnpm = process.env.npm_config_user_agent?.startsWith('pnpm/') ?? false;

if (!existsSync('dist/index.js')) reject('it has not been built');
if (!isPnpm && Object.values(dependencies).includes('workspace:*'))
  reject('only pnpm resolves its workspace:* dependencies');
for (const file of ['LICENSE-APACHE', 'LICENSE-MIT']) copyFileSync(new URL(`../../${file}`, import.meta.url), file);

function reject(reason) {
  console.error(`cannot pack ${name} here: ${reason}. Run "npm run pack -- --all" in the root of the repository.`);
  process.exit(1);
}
