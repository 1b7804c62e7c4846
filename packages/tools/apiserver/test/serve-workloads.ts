/** A server with `workloads` enabled and a manual clock, for the tests of a file. */
import { afterEach, expect } from 'vitest';
import { type ApiServer, type ManualClock, manualClock, type WorkloadOptions } from '../src/index.ts';
import type { ApiResponse, ApiClient } from './api-client.ts';
import { serveTests } from './serve-tests.ts';

export interface WorkloadServer {
  readonly api: ApiServer;
  readonly client: ApiClient;
  readonly clock: ManualClock;
  /** Internal errors that the server has reported. */
  readonly errors: readonly unknown[];
  /** Creates an object and lets the cluster react. */
  readonly create: (path: string, name: string, spec: object) => Promise<void>;
  /** Merges into the spec of an object and lets the cluster react. */
  readonly change: (path: string, spec: object) => Promise<void>;
  readonly remove: (path: string) => Promise<void>;
  // oxlint-disable-next-line typescript/no-explicit-any -- tests read responses of every shape
  readonly read: (path: string) => Promise<any>;
}

export async function serveWorkloads(workloads: WorkloadOptions | true = true): Promise<WorkloadServer> {
  const clock = manualClock();
  const errors: unknown[] = [];
  const onError = (error: unknown): void => void errors.push(error);
  const { api, client } = await serveTests({ workloads, clock, random: 7, onError });
  afterEach(() => api.reset());
  const settled = async (done: Promise<ApiResponse>): Promise<void> => {
    const response = await done;
    expect(response).toMatchObject({ status: expect.toSatisfy((status: number) => status < 300) });
    await clock.advance(0); // the controllers react in the next turn of the event loop
  };
  return {
    api,
    client,
    clock,
    errors,
    create: (path, name, spec) => settled(client.create(path, { metadata: { name }, spec })),
    change: (path, spec) => settled(client.merge(path, { spec })),
    remove: (path) => settled(client.delete(path)),
    read: async (path) => (await client.get(path)).body,
  };
}
