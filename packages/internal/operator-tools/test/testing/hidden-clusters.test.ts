/** An operator under test reaches only the test's cluster. A second embedded server stands in for the developer's. */
import { mkdtemp, readFile, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { Namespace } from '@k8sop/builders/kinds';
import { WebApp, webApps } from '@k8sop/operator-core/test-support';
import { planUpdate } from '@k8sop/operator-tools/testing';
import { type HandlerContext, HttpKubeClient, openClusterAuth } from '@k8sop/runtime';
import { afterAll, beforeEach, expect, it, vi } from 'vitest';
import { testOperator } from '../test-operator.ts';

const developers = await startApiServer();
const directory = await mkdtemp(join(tmpdir(), 'k8sop-hidden-'));
const kubeconfig = join(directory, 'kubeconfig');
await writeFile(kubeconfig, developers.kubeconfig());
const shop = WebApp.manifest('shop', { spec: { image: 'shop:1', replicas: 1 } });

beforeEach(() => void vi.stubEnv('KUBECONFIG', kubeconfig));
afterAll(async () => {
  vi.unstubAllEnvs();
  await developers.stop();
  await rm(directory, { recursive: true });
});

/** Creates a namespace with the credentials of `file`, as another library would. */
async function createNamespace(file: string, signal: AbortSignal): Promise<void> {
  await using client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig: file }) });
  await client.create(Namespace, Namespace.manifest('created', {}), { signal, retry: false });
}

/** A test in which `step` has run in a reconcile, with its error, if any. */
async function reconciled(step: (ctx: HandlerContext<typeof WebApp>) => Promise<unknown>) {
  const ended = Promise.withResolvers<unknown>();
  const t = await testOperator(
    webApps(async (ctx) =>
      ended.resolve(
        await step(ctx).then(
          () => undefined,
          (error: unknown) => error,
        ),
      ),
    ),
  );
  await t.apply(shop);
  return { ...t, error: await ended.promise };
}

it('makes KUBECONFIG unreadable until the test ends', async () => {
  {
    await using t = await reconciled(() => readFile(String(process.env['KUBECONFIG'])));
    expect(String(t.error)).toContain('use ctx.client.kubeconfig()');
  }
  expect(process.env['KUBECONFIG']).toBe(kubeconfig);
});

it("rejects a handler's connection to a server of that kubeconfig, and not the test's own", async () => {
  await using t = await reconciled(({ signal }) => createNamespace(kubeconfig, signal));
  expect(String(t.error)).toContain('an operator under test may not connect');
  await expect(createNamespace(kubeconfig, new AbortController().signal)).resolves.toBeUndefined();
});

it('hides KUBECONFIG until the last of two concurrent tests ends', async () => {
  const connecting = () => reconciled(({ signal }) => createNamespace(kubeconfig, signal));
  const [first, second] = await Promise.all([connecting(), connecting()]);
  await first[Symbol.asyncDispose]();
  const between = process.env['KUBECONFIG'];
  await second[Symbol.asyncDispose]();
  for (const { error } of [first, second]) expect(String(error)).toContain('an operator under test may not connect');
  expect(between).toContain('use ctx.client.kubeconfig()');
  expect(process.env['KUBECONFIG']).toBe(kubeconfig);
});

const ofTheTest = join(directory, 'of-the-test');

it.each([
  ['leaves its value', () => ofTheTest, ofTheTest],
  ['restores the value that it found', (found: string) => found, kubeconfig],
])('guards the next test after a test sets KUBECONFIG and %s', async (_, valueAfter, expected) => {
  const first = await reconciled(async () => {});
  const found = String(process.env['KUBECONFIG']);
  process.env['KUBECONFIG'] = ofTheTest;
  await first[Symbol.asyncDispose]();
  process.env['KUBECONFIG'] = valueAfter(found);
  {
    await using next = await reconciled(({ signal }) => createNamespace(kubeconfig, signal));
    expect(String(next.error)).toContain('an operator under test may not connect');
  }
  expect(process.env['KUBECONFIG']).toBe(expected);
});

it("gives a handler the test's cluster through ctx.client.kubeconfig()", async () => {
  await using t = await reconciled(async ({ client, signal }) => {
    const own = join(directory, 'own');
    await writeFile(own, await client.kubeconfig({ signal }));
    await createNamespace(own, signal);
  });
  expect(await t.get(Namespace, 'created')).toBeDefined();
});

it('blocks ctx.client.kubeconfig() in a plan, whose result is then unknown', async () => {
  await using t = await reconciled(async () => {});
  const loading = webApps(async ({ client, signal }) => void (await client.kubeconfig({ signal }).catch(() => {})));
  expect(await planUpdate(loading, { from: t })).toMatchObject({ unknown: true });
});
