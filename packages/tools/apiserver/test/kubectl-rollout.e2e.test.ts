/** A real kubectl waits for workloads, and undoes a rollout. */
import { afterAll, beforeAll, describe, expect, it } from 'vitest';
import { type ApiServer, startApiServer } from '../src/index.ts';
import { Kubectl } from './kubectl-binary.ts';

describe('kubectl rollout', { timeout: 60_000 }, () => {
  let api: ApiServer;
  let kubectl: Kubectl;
  beforeAll(async () => {
    api = await startApiServer({ workloads: true });
    kubectl = await Kubectl.open(api.kubeconfig());
  }, 60_000);
  afterAll(async () => {
    await kubectl?.[Symbol.asyncDispose]();
    await api?.stop();
  });

  const run = async (command: string): Promise<string> => {
    const { code, stdout, stderr } = await kubectl.run(command.split(' '));
    expect(stderr).toBe('');
    expect(code).toBe(0);
    return stdout.trimEnd();
  };

  it('waits until a Deployment is rolled out', async () => {
    await run('create deployment shop --image=shop:1 --replicas=3');
    expect(await run('rollout status deployment/shop --timeout=30s')).toMatch(/successfully rolled out$/);
    await run('wait deployment/shop --for=condition=Available --timeout=30s');
    await run('wait pod -l app=shop --for=condition=Ready --timeout=30s');
    expect(await run('get deployment shop --no-headers')).toMatch(/^shop +3\/3 +3 +3 /);
  });

  it('reports that a rollout is stuck, and undoes it', async () => {
    api.simulate({ image: 'shop:broken' }, { pullFails: true });
    await run('patch deployment shop -p {"spec":{"progressDeadlineSeconds":1,"minReadySeconds":0}}');
    await run('set image deployment/shop shop=shop:broken');
    const stuck = await kubectl.run(['rollout', 'status', 'deployment/shop', '--timeout=30s']);
    expect(stuck).toMatchObject({ code: 1, stderr: 'error: deployment "shop" exceeded its progress deadline\n' });
    expect(await run('rollout undo deployment/shop')).toBe('deployment.apps/shop rolled back');
    expect(await run('rollout status deployment/shop --timeout=30s')).toMatch(/successfully rolled out$/);
    expect(await run('get pods -l app=shop -o jsonpath={..image}')).not.toContain('broken');
    expect((await run('rollout history deployment/shop')).match(/^\d+/gm)).toEqual(['2', '3']);
  });

  it('restarts the pods of a Deployment', async () => {
    const names = await run('get pods -l app=shop -o name');
    await run('rollout restart deployment/shop');
    expect(await run('rollout status deployment/shop --timeout=30s')).toMatch(/successfully rolled out$/);
    expect(await run('get pods -l app=shop -o name')).not.toBe(names);
  });
});
