/**
 * Runs seeded histories of writes and releases against a kind with up to three versions, and compares each step with a reference.
 *
 *     npm run lab -- sim versions [--real]
 *
 * `--real` uses a real control plane instead of the embedded API server; add `--jobs 3` there. The other flags are in run-seeds.ts.
 */
import { openEmbeddedServer } from './embedded-server.ts';
import { cohortSize, describeScript, generate, runCohort, type Script, smaller } from './run-histories.ts';
import { openServer } from './site-cluster.ts';
import { ControlPlane } from '../../harness/control-plane.ts';
import { isKubernetesBefore } from '../../harness/kubernetes-version.ts';
import { type Model, runSeeds } from '../run-seeds.ts';

await runSeeds('versions', { real: false }, async ({ real }, signal): Promise<Model<Script>> => {
  const plane = real ? await ControlPlane.start(signal, { controllers: false }) : undefined;
  const server = await (plane === undefined ? openEmbeddedServer() : openServer(plane.access, plane.kubeconfig));
  const events: Record<string, number> = {};
  return {
    cohortSize,
    generate: (seed) => generate(seed, { hasRatcheting: !real || !isKubernetesBefore('1.30') }),
    runCohort: (scripts) => runCohort(server, scripts, events),
    smaller,
    describe: describeScript,
    summary: () => ({ events: { ...events } }),
    async [Symbol.asyncDispose]() {
      await server[Symbol.asyncDispose]();
      await plane?.[Symbol.asyncDispose]();
    },
  };
});
