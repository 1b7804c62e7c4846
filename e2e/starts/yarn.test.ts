/** Yarn's default, Plug'n'Play, keeps packages in archives, where Node's own search for a `package.json` fails. */
import { join } from 'node:path';
import { afterAll, beforeAll, expect, it, vi } from 'vitest';
import { EmptyProject, mustRun } from '../../packages/tools/cli/test/empty-project.ts';

let tool: EmptyProject;
let project: EmptyProject;

const yarn = (): string => join(tool.folder, 'node_modules/.bin/yarn');

beforeAll(async () => {
  [tool, project] = await Promise.all([EmptyProject.create(), EmptyProject.create()]);
  await mustRun(tool.folder, 'npm', 'install', '--prefer-offline', '@yarnpkg/cli-dist@4.19.0');
  const registry = (await mustRun(tool.folder, 'npm', 'config', 'get', 'registry')).trim();
  vi.stubEnv('YARN_NPM_REGISTRY_SERVER', registry);
  vi.stubEnv('YARN_UNSAFE_HTTP_WHITELIST', new URL(registry).hostname);
  vi.stubEnv('YARN_GLOBAL_FOLDER', join(tool.folder, 'cache'));
  vi.stubEnv('YARN_ENABLE_TELEMETRY', '0');
  const [packed] = await project.pack();
  await mustRun(project.folder, yarn(), 'add', `./${packed}`, 'typescript@5.9.3', '@kubernetes/client-node@2');
}, 600_000);

afterAll(async () => {
  await tool[Symbol.asyncDispose]();
  await project[Symbol.asyncDispose]();
});

it("k8sop-manifests check finds the project's TypeScript under Plug'n'Play", { timeout: 120_000 }, async () => {
  const compilerOptions = { strict: true, module: 'nodenext', noEmit: true, skipLibCheck: true };
  await project.write('tsconfig.json', JSON.stringify({ compilerOptions, files: ['settings.ts'] }));
  await project.write(
    'settings.ts',
    `import { ConfigMap } from 'k8sop/builders';
    export const settings = new ConfigMap('settings');
    settings.data('mode', 'fast');`,
  );
  const { code, stdout, stderr } = await project.run(yarn(), 'k8sop-manifests', 'check');
  expect(stdout + stderr).toMatch(/settings\.ts.*has no effect/);
  expect(code).toBe(1);
});

it("the embedded API server finds client-node's descriptions under Plug'n'Play", { timeout: 120_000 }, async () => {
  await project.write(
    'describe.mjs',
    `import { once } from 'node:events';
    import { get } from 'node:https';
    import { text } from 'node:stream/consumers';
    import { startApiServer } from 'k8sop/apiserver';
    const api = await startApiServer({ tokens: { secret: { name: 'admin', groups: ['system:masters'] } } });
    const request = get(api.url + '/openapi/v3/api/v1', { ca: api.ca, headers: { authorization: 'Bearer secret' } });
    const [response] = await once(request, 'response');
    console.log(JSON.parse(await text(response)).components.schemas['io.k8s.api.core.v1.ConfigMap'].description);
    await api.stop();`,
  );
  expect(await project.run(yarn(), 'node', 'describe.mjs')).toMatchObject({
    code: 0,
    stdout: expect.stringContaining('ConfigMap holds configuration data'),
  });
});
