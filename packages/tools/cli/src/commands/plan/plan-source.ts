/** Where a plan gets its objects: the cluster of a kubeconfig, or a snapshot. */
import {
  ClusterReader,
  type Finder,
  findIn,
  type OperatorNeeds,
  readSnapshot,
  type Snapshot,
} from '@k8sop/operator/internal/plan';
import { type ClusterAuth, HttpKubeClient } from '@k8sop/runtime';
import { type ClusterChoice, openCluster } from '../settings.ts';

export interface PlanSource extends AsyncDisposable {
  /** Absent for a snapshot. */
  readonly auth?: ClusterAuth;
  readonly find: Finder;
  snapshot(needs: OperatorNeeds): Promise<Snapshot>;
}

export interface SourceOptions extends ClusterChoice {
  readonly from?: string | undefined;
  readonly onPage: (kind: string, count: number) => void;
  readonly signal: AbortSignal;
}

export async function openSource({ from, onPage, signal, ...choice }: SourceOptions): Promise<PlanSource> {
  if (from !== undefined) {
    let snapshot = await readSnapshot(from);
    return {
      find: (...query) => findIn(snapshot)(...query),
      snapshot: async () => snapshot,
      [Symbol.asyncDispose]: async () => void (snapshot = { ...snapshot, objects: [] }),
    };
  }
  const auth = await openCluster(choice);
  const source = `cluster ${auth.clusterName ?? (await auth.credentials({ signal })).server}`;
  const client = new HttpKubeClient({ auth, userAgent: 'k8sop-plan' });
  const reader = new ClusterReader(client, { source, onPage, signal });
  return {
    auth,
    find: reader.find,
    snapshot: (needs) => reader.snapshot(needs),
    [Symbol.asyncDispose]: () => client[Symbol.asyncDispose](),
  };
}
