/** The embedded API server, prepared for histories. It calls this build's conversion webhook without HTTPS, which would cost most of the time. */
import { mkdtemp, rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { startApiServer } from '@k8sop/apiserver';
import { openServer, type Server } from './site-cluster.ts';

export async function openEmbeddedServer(builds?: Server['builds']): Promise<Server> {
  const inProcess = new Map<string, (review: string) => string>();
  const api = await startApiServer({ controllers: 'none', conversionWebhooks: inProcess });
  const directory = await mkdtemp(join(tmpdir(), 'k8sop-versions-'));
  const kubeconfig = join(directory, 'kubeconfig');
  await writeFile(kubeconfig, api.kubeconfig(), { mode: 0o600 });
  const server = await openServer({ url: api.url, ca: api.ca, token: api.token() }, kubeconfig, builds);
  const dispose = async (): Promise<void> => {
    await api.stop();
    await server[Symbol.asyncDispose]();
    await rm(directory, { recursive: true });
  };
  return { ...server, ...(builds === undefined && { inProcess }), [Symbol.asyncDispose]: dispose };
}
