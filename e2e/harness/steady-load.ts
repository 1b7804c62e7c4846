/** Changes one of many WebApps every few milliseconds, so that the leader has a Deployment to write at any moment. */
import { WebApp } from '@k8sop/app-ha-webapp-operator/src/web-app.ts';
import type { ApiClient } from '../../packages/tools/apiserver/test/harness/api-client.ts';

export const webappsPath = '/apis/example.com/v1/namespaces/default/webapps';

export interface SteadyLoad {
  /** Changes that the server accepted. */
  readonly changes: number;
  /** Changes that failed, as while the server is unavailable. */
  readonly failures: number;
  stop(): Promise<void>;
}

export interface LoadOptions {
  readonly objects: number;
  readonly everyMs: number;
}

const maxInFlight = 8;

export const webappName = (index: number): string => `app-${String(index).padStart(2, '0')}`;

/** Creates the objects. */
export async function createWebApps(api: ApiClient, count: number, { from = 0 } = {}): Promise<void> {
  for (let index = from; index < count; index++) {
    await api.create(webappsPath, WebApp.manifest(webappName(index), { spec: { image: 'nginx:1', replicas: 1 } }));
  }
}

/** A change is skipped while too many are in flight, so that the load never builds its own backlog. */
export function startLoad(api: ApiClient, { objects, everyMs }: LoadOptions): SteadyLoad {
  const inFlight = new Set<Promise<unknown>>();
  const counts = { changes: 0, failures: 0 };
  let turn = 0;
  const timer = setInterval(() => {
    if (inFlight.size >= maxInFlight) return;
    turn += 1;
    const replicas = 2 + (Math.floor(turn / objects) % 9); // never what it is already, not in the first turn either
    const change = api
      .patch(`${webappsPath}/${webappName(turn % objects)}`, { spec: { replicas } })
      .then(
        () => (counts.changes += 1),
        () => (counts.failures += 1),
      )
      .finally(() => inFlight.delete(change));
    inFlight.add(change);
  }, everyMs);
  return {
    get changes() {
      return counts.changes;
    },
    get failures() {
      return counts.failures;
    },
    async stop() {
      clearInterval(timer);
      await Promise.all(inFlight);
    },
  };
}
