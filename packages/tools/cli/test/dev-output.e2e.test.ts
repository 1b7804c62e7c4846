/** One session of `k8sop dev`, with a debugger attached, across several saves. */
import { once } from 'node:events';
import { mkdir, mkdtemp, rm, symlink, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { expect, it, onTestFinished } from 'vitest';
import { k8sopArguments } from '../../../../e2e/harness/package-sources.ts';
import { freePorts } from '../../../raft-grpc/test/free-ports.ts';
import { DevSession } from './dev-session.ts';
import { checkout } from './empty-project.ts';

const files = {
  'package.json': '{ "type": "module" }',
  'tsconfig.json': '{ "compilerOptions": { "types": [] }, "files": ["src/greeting.ts"] }',
  'k8sop.config.ts': `export default { env: { PATH: '/bin', DOMAIN: 'production' }, targets: { eu: { env: { REGION: 'eu' }, envFrom: [{ secretRef: { name: 'keys' } }] } } };`,
  'src/greeting.ts': "export const greeting: string = 'hello';",
  'src/operator.ts': `import { customResource, Operator, Type } from '@k8sop/operator';
    import { Container, Deployment, Secret } from '@k8sop/builders';
    import { greeting } from './greeting.ts';
    const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}) });
    export const operator = Operator.for(Site).owns(Deployment).uses(Secret, ['get']).validate(() => undefined)
      .watches(Secret, (_, cache) => cache.list(Site))
      .reconcile(async (ctx) => {
        const { data } = await ctx.get(Secret, 'login');
        const url = 'db://' + atob(data.password) + '@one';
        const app = new Container('app', 'site:1').env('GREETING', greeting).env('URL', url).env('AT', 'fixed');
        await ctx.apply(new Deployment(ctx.name).container(app));
      });`,
  'samples/login.yaml':
    '{ apiVersion: v1, kind: Secret, metadata: { name: login }, stringData: { password: s3cr3t-one } }',
  'samples/shop.yaml': '{ apiVersion: example.com/v1, kind: Site, metadata: { name: shop }, spec: {} }',
};

async function createProject(): Promise<string> {
  const folder = await mkdtemp(join(tmpdir(), 'k8sop-dev-'));
  onTestFinished(() => rm(folder, { recursive: true }));
  await symlink(join(checkout, 'apps/webapp-operator/node_modules'), join(folder, 'node_modules'));
  for (const [file, text] of Object.entries(files)) {
    await mkdir(dirname(join(folder, file)), { recursive: true });
    await writeFile(join(folder, file), text);
  }
  return folder;
}

/** Resolves with the command line of the process that listens for debuggers, and stays attached to it. */
async function attachDebugger(port: number): Promise<string> {
  const targets = (await (await fetch(`http://127.0.0.1:${port}/json`)).json()) as [{ webSocketDebuggerUrl: string }];
  const socket = new WebSocket(targets[0].webSocketDebuggerUrl);
  await once(socket, 'open');
  socket.send(JSON.stringify({ id: 1, method: 'Runtime.evaluate', params: { expression: 'process.argv.join(" ")' } }));
  const [{ data }] = (await once(socket, 'message')) as [{ data: string }];
  return data;
}

it('shows admissions, masked values, type errors, removed samples and a loop, and keeps the port of the debugger', async () => {
  const folder = await createProject();
  const [port = 0] = await freePorts(1);
  await using dev = new DevSession(folder, k8sopArguments, `--inspect=${port}`);
  await dev.prints(/default\/shop CREATE of Site allowed by \/validate\/sites\.example\.com/);
  await dev.prints(/default\/shop reconciled in \d+ ms, because it was created\n {2}Deployment shop +created/);
  expect(await attachDebugger(port)).toContain('operate src/operator.ts');

  await dev.save('src/greeting.ts', "string = 'hello'", "number = 'welcome'");
  await dev.prints(/ {2}Deployment shop +env GREETING: hello → welcome \(restarts pods\)/);
  await dev.prints(/type errors:\n {2}src\/greeting\.ts.*not assignable to type 'number'/);
  expect(await attachDebugger(port)).toContain('operate src/operator.ts');

  await dev.save('src/greeting.ts', 'number', 'string');
  await dev.prints(/the type errors are fixed/);
  await dev.prints(/default\/shop reconciled/);

  await dev.save('samples/login.yaml', 's3cr3t-one', 's3cr3t-two');
  await dev.prints(/env URL changed/);

  await rm(join(folder, 'samples/shop.yaml'));
  await dev.prints(/Site shop is no longer among the samples, and stays in the cluster/);

  await dev.save('src/operator.ts', "'fixed'", 'new Date().toISOString()');
  await dev.prints(
    /default\/shop is in a loop: each reconcile changes env AT of Deployment shop.*\n {2}apply the same/,
  );
  expect(await dev.interrupt()).toEqual([0, null]);
  expect(dev.output).not.toMatch(/s3cr3t|Waiting for the debugger|production/);
  expect(dev.output.match(/does not set: .*?;/g)).toEqual(['does not set: DOMAIN, REGION, the keys of Secret keys;']);
}, 300_000);

it.each(['throw new Error("no IMAGE")', 'process.exit(1)'])(
  'runs the operator although the configuration has %s',
  async (code) => {
    const folder = await createProject();
    await writeFile(join(folder, 'k8sop.config.ts'), code);
    await using dev = new DevSession(folder, k8sopArguments);
    await dev.prints(/default\/shop reconciled/);
    expect(dev.output).toContain('cannot check whether the variables of the configuration are set');
  },
  120_000,
);

it.each([
  ['an error', 'throw new Error(`rejected ${password}`)'],
  ['a wait', 'throw new RequeueError(`rejected ${password}`, { after: "1m" })'],
  ['a condition', 'await ctx.setCondition(Condition.ready(false, "Down", `rejected ${password}`))'],
])(
  "masks a Secret's value in log lines, on stderr and in %s, and keeps short names",
  async (_, statement) => {
    const folder = await createProject();
    const source = `import { Condition, Conditions, customResource, Operator, RequeueError, Type } from '@k8sop/operator';
    import { Secret } from '@k8sop/builders';
    const status = Type.Object({ conditions: Type.Optional(Conditions()) });
    const Site = customResource({ group: 'example.com', version: 'v1', kind: 'Site', spec: Type.Object({}), status });
    export const operator = Operator.for(Site).uses(Secret, ['get']).reconcile(async (ctx) => {
      const password = atob((await ctx.get(Secret, 'login')).data.password);
      ctx.log.info('connecting', { with: password });
      console.error('on stderr', password);
      ${statement};
    });`;
    await writeFile(join(folder, 'src/operator.ts'), source);
    await writeFile(
      join(folder, 'samples/login.yaml'),
      files['samples/login.yaml'].replace('password', 'user: shop, password'),
    );
    await using dev = new DevSession(folder, k8sopArguments, '--once', '--timeout=1s');
    await dev.prints(/DEV_FAILED/);
    await dev.interrupt();
    expect(dev.output).not.toContain('s3cr3t');
    for (const line of ['default/shop', 'with=***', 'on stderr ***', 'rejected ***'])
      expect(dev.output).toContain(line);
  },
  120_000,
);
