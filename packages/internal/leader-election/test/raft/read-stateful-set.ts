/** What a replica learns from a given StatefulSet. */
import type { KubeClient } from '@k8sop/runtime';
import { readReplicas, type StatefulSetState } from '../../src/raft/membership/wanted-replicas.ts';
import type { SetState } from './stateful-set-rules.ts';

const { signal } = new AbortController();

export interface StatefulSetObject {
  readonly metadata: object;
  readonly spec: {
    readonly podManagementPolicy?: SetState['policy'];
    readonly replicas: number;
    readonly minReadySeconds?: number;
  };
  readonly status?: object;
}

export async function readStatefulSet(object: StatefulSetObject): Promise<StatefulSetState> {
  const client = { get: async () => object } as unknown as KubeClient;
  return (await readReplicas(client, { namespace: 'n', set: 's' }, signal)) as StatefulSetState;
}
