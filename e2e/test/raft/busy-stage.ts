import { join } from 'node:path';
import { onTestFinished } from 'vitest';
import { WebApp } from '../../../packages/internal/operator-core/test/fixtures/web-app.ts';
import { paths } from '../../../packages/tools/apiserver/test/harness/test-cluster.ts';
import { parseStamp } from '../../harness/fence-oracle.ts';
import { Stage, type StageOptions } from '../../harness/stage.ts';
import { createWebApps, webappName, webappsPath } from '../../harness/steady-load.ts';

/** A stage for replicas of `busy-operator.ts`, with one WebApp. No replica runs yet. It is closed when the test ends. */
export async function openBusyStage(options: Pick<StageOptions, 'disk' | 'env'> = {}): Promise<Stage> {
  const over = new AbortController();
  const program = join(import.meta.dirname, 'busy-operator.ts');
  const stage = await Stage.open({ ...options, program, signal: over.signal });
  onTestFinished(async () => {
    over.abort();
    await stage[Symbol.asyncDispose]();
  });
  await stage.api.patch(`${paths.crds}/webapps.example.com`, { spec: WebApp.crd().toJSON().spec });
  await createWebApps(stage.api, 1);
  return stage;
}

export async function setImage(stage: Stage, image: string): Promise<void> {
  await stage.api.patch(`${webappsPath}/${webappName(0)}`, { spec: { image } });
}

/** Resolves at the next write of a leader of this generation. */
export async function writeOfGeneration(stage: Stage, generation: number): Promise<void> {
  await stage.server.nextWrite(({ fence }) => Number.parseInt(parseStamp(fence).token, 10) === generation);
}

/** Resolves at the next write with a higher token. */
export async function writeAfter(stage: Stage, token: string): Promise<void> {
  await stage.server.nextWrite(({ fence }) => parseStamp(fence).token > token);
}
