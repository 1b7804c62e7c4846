/**
 * How long a user waits who edits an object in the moment in which the leader dies.
 *
 *     npm run bench -- takeover [--objects 2000] [--rounds 5] [--json]
 *
 * Three replicas of the built package reconcile the objects on a real control plane without controllers, with Raft or with
 * a Lease, each with its defaults. A round kills the leader with SIGKILL and changes the image of a random object. Its time ends when
 * a watch shows that image in the object's Deployment. The successor has to reconcile all other objects too, so a longer time can also
 * mean that the edit waits behind them.
 *
 * In `leaseRestart`, the killed replica starts again as soon as it has exited, as a container does after its first crash. A kubelet needs
 * longer to notice the exit. In `leaseLostNode` and `raft`, the replica stays down until the round has ended.
 */
import { randomInt } from 'node:crypto';
import { mkdtempDisposable } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as delay } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { customResource, Type } from '@k8sop/operator';
import { ControlPlane } from '../e2e/harness/control-plane.ts';
import { endOfExperiment } from '../e2e/harness/end-of-experiment.ts';
import { quantilesOf } from '../e2e/harness/quantiles.ts';
import { Replica } from '../e2e/harness/replica.ts';
import { freePorts } from '../packages/raft-grpc/test/free-ports.ts';
import { ApiClient } from '../packages/tools/apiserver/test/harness/api-client.ts';
import { buildPackage, here, startOptions } from './as-installed.ts';
import { deployments, Load, webappPath } from './reconcile-load.ts';

interface Variant {
  readonly election: 'raft' | 'lease';
  readonly restarts: boolean;
}

const variants: Readonly<Record<string, Variant>> = {
  raft: { election: 'raft', restarts: false },
  leaseRestart: { election: 'lease', restarts: true },
  leaseLostNode: { election: 'lease', restarts: false },
};

/** Between two rounds. Its spread is the Lease's renewal period, so that a kill has no fixed distance from a renewal. */
const restMs = [3_000, 5_000] as const;

const { values: options } = parseArgs({
  options: {
    objects: { type: 'string', default: '2000' },
    rounds: { type: 'string', default: '5' },
    json: { type: 'boolean', default: false },
  },
});
const objects = Number(options.objects);
const signal = endOfExperiment();

buildPackage();
await using plane = await ControlPlane.start(signal, { controllers: false });
await using api = new ApiClient(plane.access, signal);
await using directory = await mkdtempDisposable(join(tmpdir(), 'k8sop-bench-'));
await createWebApps();
const results: Record<string, object> = {};
for (const [name, variant] of Object.entries(variants)) results[name] = quantilesOf(await measure(name, variant));
console.log(JSON.stringify({ bench: 'takeover', unit: 'ms', objects, rounds: Number(options.rounds), ...results }));

async function createWebApps(): Promise<void> {
  const spec = Type.Object({ image: Type.String(), replicas: Type.Integer({ minimum: 0 }) });
  const load = new Load({ ...plane.access, kubeconfig: plane.kubeconfig });
  await load.install(customResource({ group: 'example.com', version: 'v1', kind: 'WebApp', spec }).crd().toJSON());
  await load.createWebApps(objects);
  await load.close();
}

/** The time of each round, in milliseconds. */
async function measure(name: string, { election, restarts }: Variant): Promise<number[]> {
  await using running = new AsyncDisposableStack();
  const replicas = (await replicasWith(election)).map((replica) => running.use(replica));
  const timesMs: number[] = [];
  for (let round = 0; round < Number(options.rounds); round++) {
    for (const replica of replicas) if (!replica.running) replica.start();
    const leader = await Promise.any(replicas.map(hasReconciledAll));
    for (const replica of replicas) await replica.ready(signal);
    await delay(randomInt(...restMs), undefined, { signal });
    const ms = await killAndEdit(leader, `nginx:${name}-${round}`, restarts);
    if (!options.json) console.log(`${name.padEnd(13)} ${ms.toFixed(0).padStart(6)} ms`);
    timesMs.push(ms);
  }
  return timesMs;
}

async function replicasWith(election: Variant['election']): Promise<Replica[]> {
  const ports = await freePorts(3);
  const program = join(import.meta.dirname, 'takeover-operator.mjs');
  const command = [...(await startOptions(here)), program, here, election, String(objects)];
  return ports.map((_, ordinal) => {
    const env = {
      NODE_ENV: 'production',
      KUBECONFIG: plane.kubeconfig,
      KUBERNETES_SERVICE_HOST: '127.0.0.1', // as in a pod; KUBECONFIG takes precedence
      POD_NAME: `webapp-${ordinal}`,
      POD_NAMESPACE: 'default',
      K8SOP_PROBE_PORT: '0',
      K8SOP_RAFT_PEERS: ports.map((port, id) => `${id}=127.0.0.1:${port}`).join(),
      K8SOP_RAFT_DATA_DIR: join(directory.path, `data-${ordinal}`),
    };
    return new Replica({ ordinal, command, env, logLimitMs: 900_000 });
  });
}

async function hasReconciledAll(replica: Replica): Promise<Replica> {
  await replica.logged(({ msg }) => msg === 'all reconciled');
  return replica;
}

async function killAndEdit(leader: Replica, image: string, restarts: boolean): Promise<number> {
  const { body } = await api.send('GET', `${deployments}?limit=1`);
  const changedAtMs = appearanceOf(image, String(body.metadata.resourceVersion));
  const killedAtMs = performance.now();
  await Promise.all([
    leader.stop('SIGKILL').then(() => restarts && leader.start()),
    api.patch(`${webappPath}/app-${randomInt(objects)}`, { spec: { image } }),
  ]);
  return (await changedAtMs) - killedAtMs;
}

/** Resolves with the time at which a watch from that version shows a Deployment with the image. */
async function appearanceOf(image: string, resourceVersion: string): Promise<number> {
  for await (const { object } of api.events(deployments, resourceVersion, signal))
    if (JSON.stringify(object['spec']).includes(`"${image}"`)) return performance.now();
  throw new Error(`the watch ended before a Deployment had the image ${image}`);
}
