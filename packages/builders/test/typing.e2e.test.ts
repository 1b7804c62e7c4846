/** The fixtures in `typing/`, and the modules that `from-yaml.test.ts` prints into `gen/`, are checked by real compilers: each `@ts-expect-error` must be one. */
import { execFile } from 'node:child_process';
import { rmSync, writeFileSync } from 'node:fs';
import { createRequire } from 'node:module';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, describe, expect, it } from 'vitest';

const project = fileURLToPath(new URL('typing/', import.meta.url));
const fromHere = createRequire(import.meta.url);

/** Written next to the fixtures for one test, and removed after it. */
const scratch = join(project, 'scratch.test-d.ts');

type Compiler = 'typescript-7' | 'typescript-5.9' | 'typescript-5.7';

function check(compiler: Compiler, config: string = project): Promise<{ code: number | string; output: string }> {
  const home = dirname(fromHere.resolve(`${compiler}/package.json`));
  const bin = join(home, 'bin', 'tsc');
  return new Promise((done) => {
    // The native compiler checks the declarations of libraries. TypeScript 5.9 needs 20 s of CPU time for those of TypeBox.
    const libraries = compiler === 'typescript-5.9' ? ['--skipLibCheck'] : [];
    execFile(process.execPath, [bin, '-p', config, '--pretty', 'false', ...libraries], (error, stdout, stderr) =>
      done({ code: error?.code ?? 0, output: stdout + stderr }),
    );
  });
}

describe('types', () => {
  afterEach(() => rmSync(scratch, { force: true }));

  // One version of each compiler: the native one, and the one in JavaScript.
  it.concurrent.each(['typescript-7', 'typescript-5.9'] as const)(
    'check under %s',
    { timeout: 240_000 },
    async (compiler) => {
      expect(await check(compiler)).toEqual({ code: 0, output: '' });
    },
  );

  it('check for a consumer on typescript 5.7, the oldest supported', { timeout: 240_000 }, async () => {
    const consumer = join(project, 'consumer.tsconfig.json');
    expect(await check('typescript-5.7', consumer)).toEqual({ code: 0, output: '' });
  });

  it.each([
    ["apply(new CronJob('c').schedule('@daily'));", `Type '".container()"' is not assignable to type 'never'`],
    ["new Resources().cpuRequest('100mi');", '"not a Kubernetes quantity: 100mi"'],
  ])('report what is missing or wrong: %s', { timeout: 240_000 }, async (line, message) => {
    const head = "import { CronJob, type KubeObject, type Manifestable, Resources } from '@k8sop/builders';";
    const apply = 'declare function apply<T extends KubeObject>(object: Manifestable<T>): T;';
    writeFileSync(scratch, [head, apply, line, 'export { apply, CronJob, Resources };', ''].join('\n'));
    expect((await check('typescript-7')).output).toContain(message);
  });
});
