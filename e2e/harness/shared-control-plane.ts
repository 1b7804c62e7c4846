/**
 * One real control plane for all test files that keep to names of their own. It runs only while a test holds a connection to the
 * socket of `setup`, and a little longer, because an idle control plane uses CPU too. A test that restores etcd, breaks a conversion
 * webhook or reads the whole cluster starts a `ControlPlane` of its own.
 */
import { once } from 'node:events';
import { mkdtemp, rm } from 'node:fs/promises';
import { connect, createServer, type Socket } from 'node:net';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { createInterface } from 'node:readline';
import type { TestProject } from 'vitest/node';
import { ControlPlane } from './control-plane.ts';
import { serverPrograms } from './kubernetes-programs.ts';
import { selectedKubernetes, versionOf } from './kubernetes-version.ts';

export type SharedControlPlane = Pick<ControlPlane, 'access' | 'kubeconfig'> & AsyncDisposable;

const lingerMs = 60_000;

/** Vitest's projects share one environment, and each has a version of its own. */
const socketVariable = (kubernetes?: string): string =>
  `K8SOP_TEST_CONTROL_PLANE_${versionOf(kubernetes).replaceAll(/\W/g, '_')}`;

/** Resolves when the API server is ready. */
export async function sharedControlPlane(): Promise<SharedControlPlane> {
  const socket = connect(String(process.env[socketVariable(selectedKubernetes())]));
  const [line] = (await once(createInterface({ input: socket }), 'line')) as [string];
  const { error, ...plane } = JSON.parse(line) as SharedControlPlane & { readonly error?: string };
  if (error !== undefined) throw new Error(error);
  return { ...plane, [Symbol.asyncDispose]: async () => void socket.destroy() };
}

/** Vitest's global setup. Returns its teardown. */
export async function setup({ config, vitest }: TestProject): Promise<() => Promise<void>> {
  const kubernetes = selectedKubernetes(config.env) ?? selectedKubernetes();
  if (kubernetes !== undefined) serverPrograms(kubernetes); // a download must not count against a test's timeout
  const users = new Set<Socket>();
  let plane: Promise<ControlPlane> | undefined;
  let stopped: Promise<unknown> = Promise.resolve();
  let idle: NodeJS.Timeout | undefined;
  const stop = (): void => {
    clearTimeout(idle);
    stopped = Promise.allSettled([stopped, plane?.then((started) => started[Symbol.asyncDispose]())]);
    plane = undefined;
  };
  const onExit = (error: Error): void => {
    vitest.logger.error(error.message);
    vitest.state.catchError(error, 'The shared control plane has ended');
    void vitest.cancelCurrentRun('test-failure');
  };
  const server = createServer((socket) => {
    clearTimeout(idle);
    users.add(socket);
    socket.on('error', () => socket.destroy());
    socket.once('close', () => {
      users.delete(socket);
      if (users.size === 0) idle = setTimeout(stop, lingerMs).unref();
    });
    plane ??= ControlPlane.start(AbortSignal.timeout(170_000), { kubernetes, onExit });
    plane.then(
      ({ access, kubeconfig }) => socket.write(`${JSON.stringify({ access, kubeconfig })}\n`),
      (error: Error) => socket.end(`${JSON.stringify({ error: error.message })}\n`),
    );
  });
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-shared-')); // private, because the socket gives out credentials
  process.env[socketVariable(kubernetes)] = join(directory, 'socket');
  await once(server.listen(join(directory, 'socket')), 'listening');
  return async () => {
    server.close();
    for (const socket of users) socket.destroy();
    stop();
    await stopped;
    await rm(directory, { recursive: true });
  };
}
