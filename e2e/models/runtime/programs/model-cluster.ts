/** The API server of the generated programs, embedded or real. Histories share it, each in a namespace of its own. */
import { setTimeout as delay, setImmediate as nextTurn } from 'node:timers/promises';
import { startApiServer } from '@k8sop/apiserver';
import { CustomResourceDefinition, MutatingWebhookConfiguration } from '@k8sop/builders/kinds';
import { type AnyKind, type ClusterAuth, HttpKubeClient } from '@k8sop/runtime';
import type { MutatingWebhook } from '../../mutating-webhook.ts';
import { serveOmitEmptyWebhook } from '../../omit-empty-webhook.ts';
import { authOf } from '../restarting-operator.ts';
import { type Commit, CommitLog } from './commit-log.ts';
import { crds, group, kinds } from './kinds.ts';

export interface ModelCluster extends AsyncDisposable {
  readonly user: HttpKubeClient;
  readonly operator: ClusterAuth;
  readonly isReal: boolean;
  /** Undefined for a real control plane, which does not show who has stored a version. */
  readonly commits: CommitLog | undefined;
  /** Resolves when a change has had the time to reach the operator's watch, times `patience`. */
  delivery(patience: number): Promise<void>;
}

/** A change on loopback reaches a watch of the same process within this many turns of the event loop. */
const deliveryTurns = 4;
const deliveryMs = 25;

/** The operator may not `get` its own kind, which the generated RBAC rules do not grant either. */
export async function embeddedCluster(): Promise<ModelCluster> {
  const commits = new CommitLog();
  const api = await startApiServer({
    tls: false,
    controllers: 'none',
    traceSize: 1,
    onChange: (commit) => commits.add(commit as Commit),
    tokens: {
      user: { name: 'user' },
      operator: { name: 'operator', deny: [{ verbs: ['get'], resources: ['teams'] }] },
    },
  });
  const webhook = await serveOmitEmptyWebhook(group);
  const user = await install(authOf({ url: api.url, token: api.token('user') }), webhook);
  return {
    user,
    operator: commits.marking(authOf({ url: api.url, token: api.token('operator') })),
    isReal: false,
    commits,
    async delivery(patience) {
      for (let turn = 0; turn < deliveryTurns * patience; turn++) await nextTurn();
    },
    async [Symbol.asyncDispose]() {
      await user[Symbol.asyncDispose]();
      await api.stop();
      commits[Symbol.dispose]();
      webhook[Symbol.dispose]();
    },
  };
}

export async function realCluster(access: Parameters<typeof authOf>[0]): Promise<ModelCluster> {
  const webhook = await serveOmitEmptyWebhook(group);
  const user = await install(authOf(access), webhook);
  return {
    user,
    operator: authOf(access),
    isReal: true,
    commits: undefined,
    delivery: (patience) => delay(deliveryMs * patience),
    async [Symbol.asyncDispose]() {
      await user[Symbol.asyncDispose]();
      webhook[Symbol.dispose]();
    },
  };
}

async function install(auth: ClusterAuth, { configuration }: MutatingWebhook): Promise<HttpKubeClient> {
  const client = new HttpKubeClient({ auth });
  const signal = AbortSignal.timeout(120_000);
  await client.apply(MutatingWebhookConfiguration as AnyKind, configuration, { fieldManager: 'model', signal });
  for (const crd of crds)
    await client.apply(CustomResourceDefinition as AnyKind, crd, { fieldManager: 'model', signal });
  for (const kind of [kinds.Team, kinds.Widget]) while (!(await client.serves(kind, { signal }))) await delay(50);
  return client;
}
