/** A real Helm installs a chart, waits for all of it, and tests it. */
import { join } from 'node:path';
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ApiServer, startApiServer } from '../src/index.ts';
import { ApiClient } from './api-client.ts';
import { Kubectl, type Run } from './kubectl-binary.ts';

const chart = join(import.meta.dirname, 'chart');

describe('helm', { timeout: 120_000 }, () => {
  let api: ApiServer;
  let client: ApiClient;
  let program: Kubectl;
  beforeAll(async () => {
    api = await startApiServer({ workloads: true, serviceAccounts: true });
    client = new ApiClient(api);
    program = await Kubectl.open(api.kubeconfig(), {}, 'helm');
  }, 120_000);
  afterAll(async () => {
    await client?.[Symbol.asyncDispose]();
    await program?.[Symbol.asyncDispose]();
    await api?.stop();
  });

  const helm = (command: string): Promise<Run> => program.run([...command.split(' '), '--timeout=60s']);

  it('installs a chart and waits until its workloads are ready and its hook has completed', async () => {
    const installed = await helm(`install shop ${chart} --wait --wait-for-jobs`);
    expect(installed).toMatchObject({ code: 0, stderr: '', stdout: expect.stringContaining('STATUS: deployed') });
    const { body } = await client.get('/apis/apps/v1/namespaces/default/deployments/shop');
    expect(body.status).toMatchObject({ availableReplicas: 3 });
  });

  it('runs the tests of the chart', async () => {
    expect(await helm('test shop')).toMatchObject({ code: 0, stdout: expect.stringMatching(/Phase: +Succeeded/) });
    api.simulate({ image: 'test:1' }, { exitCode: 1 });
    expect(await helm('test shop')).toMatchObject({ code: 1, stdout: expect.stringMatching(/Phase: +Failed/) });
  });

  it('rolls back an upgrade that fails', async () => {
    api.simulate({ image: 'shop:broken' }, { pullFails: true });
    const upgrade = ['upgrade', 'shop', chart, '--set=image=shop:broken', '--rollback-on-failure', '--timeout=3s'];
    const upgraded = await program.run(upgrade);
    expect(upgraded).toMatchObject({ code: 1, stderr: expect.stringContaining('rolled back') });
    expect(await program.run(['status', 'shop'])).toMatchObject({ stdout: expect.stringContaining('REVISION: 3') });
  });

  it('uninstalls it', async () => {
    expect(await helm('uninstall shop --wait')).toMatchObject({ code: 0, stderr: '' });
  });
});
