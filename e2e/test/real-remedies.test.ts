/** Pastes the commands that are printed for a stuck deletion, on a real control plane. It is not shared, because a conversion fails. */
import { readFile } from 'node:fs/promises';
import { ConfigMap } from '@k8sop/builders';
import { Pod } from '@k8sop/builders/kinds';
import { Operator } from '@k8sop/operator';
import { HttpKubeClient, openClusterAuth, systemClock } from '@k8sop/runtime';
import { afterAll, beforeAll, describe, expect, it, vi } from 'vitest';
import { explainPod } from '../../packages/cli/src/commands/installation/pods.ts';
import { signal } from '../../packages/cli/test/deployer.ts';
import { convertedDatabase, databaseOperator } from '../../packages/operator/test/fixtures/databases.ts';
import type { RunningOperator } from '../../packages/operator/test/running-operator.ts';
import { adviceOf, UserProject } from '../harness/user-project.ts';
import { operatorName, WebhookSite } from '../harness/webhook-site.ts';
import { clusterOf } from '../models/deploy/commands.ts';

const Database = convertedDatabase({ stored: 'v1' });

/** Waits until the log has a remedy that `command` matches, and returns the match. */
async function remedyOf(replicas: readonly RunningOperator[], command: RegExp): Promise<string> {
  const line = await replicas[0]?.log.logged(({ remedy }) => command.test(String(remedy)));
  return String(command.exec(String(line?.['remedy'])));
}

describe('the printed command', { timeout: 180_000 }, () => {
  const resources = new AsyncDisposableStack();
  let site: WebhookSite;
  let project: UserProject;

  beforeAll(async () => {
    vi.stubEnv('K8SOP_WEBHOOK_NAME', operatorName);
    vi.stubEnv('POD_NAMESPACE', operatorName);
    vi.stubEnv('K8SOP_WEBHOOK_ADDRESS', '127.0.0.1:0');
    site = resources.use(await WebhookSite.start('real'));
    project = resources.use(await UserProject.create(await readFile(site.adminKubeconfig, 'utf8')));
  }, 180_000);
  afterAll(() => resources.disposeAsync(), 60_000);

  const create = (object: object) => project.paste(`echo '${JSON.stringify(object)}' | kubectl create -f -`);
  const database = (name: string, size: string) => ({
    apiVersion: 'example.com/v1',
    kind: 'Database',
    metadata: { name, finalizers: ['database.example.com/finalizer'] },
    spec: { size },
  });

  it.each(['edit', 'patch'])('kubectl %s ends the deletion of an object whose conversion fails', async (verb) => {
    const replicas = await site.deploy(databaseOperator(Database).onDelete(async () => {}));
    await vi.waitFor(() => create(database(verb, '13Gi')), 60_000); // discovery lists a new CRD a moment later
    await project.paste(`kubectl delete databases.v1.example.com ${verb} --wait=false`);
    const remedy = await remedyOf(replicas, new RegExp(`kubectl ${verb} [^;]+`));
    await project.paste(`KUBE_EDITOR='sed -i s/13Gi/14Gi/' ${remedy}`);
    await expect.poll(() => project.paste('kubectl get databases -o name'), { timeout: 60_000 }).toBe('');
  });

  it('finds the children that are left behind', async () => {
    const child = new ConfigMap('far').namespace('kube-public');
    const owning = new Operator(Database).withFinalizer().owns({ kind: ConfigMap, deletable: true });
    await site.deploy(owning.reconcile(async (ctx) => void (await ctx.apply(child))));
    await create(database('owner', '1Gi'));
    await vi.waitFor(() => project.paste('kubectl get configmap far --namespace kube-public'), 60_000);
    const replicas = await site.deploy(new Operator(Database).withFinalizer().reconcile(async () => {}));
    await project.paste('kubectl delete database owner --wait=false');
    expect(await project.paste(await remedyOf(replicas, /kubectl get .+/))).toMatch(/^kube-public +far /m);
  });

  it('deletes the pod of an unreachable node', async () => {
    const kubeconfig = site.adminKubeconfig;
    await using client = new HttpKubeClient({ auth: await openClusterAuth({ kubeconfig }) });
    const status = { conditions: [{ type: 'Ready', status: 'Unknown' }] };
    await create({ apiVersion: 'v1', kind: 'Node', metadata: { name: 'lost' }, status });
    const spec = { nodeName: 'lost', containers: [{ name: 'operator', image: 'shop:1' }] };
    const pod = Pod.manifest('shop-0', { metadata: { namespace: 'default' }, spec });
    await create(pod);
    expect(await project.paste('kubectl delete pod shop-0 --wait=false; kubectl get pods')).toContain('Terminating');
    await project.paste(await adviceOf(explainPod(pod, clusterOf({ client, clock: systemClock, signal }))));
    expect(await project.paste('kubectl get pods -o name')).toBe('');
  });
});
