/**
 * Where the processes of an experiment find the packages: in their sources or built, as the process that starts them. Vitest uses
 * sources; the slower tiers have built the packages before, and built ones start in half the time.
 */
import { join } from 'node:path';

const condition = '--conditions=@k8sop/source';
const { VITEST, K8SOP_TEST_BUILT } = process.env;

const usesSources: boolean =
  K8SOP_TEST_BUILT !== 'yes' && (VITEST !== undefined || process.execArgv.includes(condition));

/** Arguments of node that come before the program. */
export const nodeArguments: readonly string[] = usesSources ? [condition] : [];

function commandArguments(folder: string, source: string, built: string): readonly string[] {
  return [...nodeArguments, join(import.meta.dirname, '../../packages', folder, usesSources ? source : built)];
}

/** Arguments of node that run the command `k8sop`. */
export const k8sopArguments: readonly string[] = commandArguments('tools/cli', 'src/bin/k8sop.ts', 'dist/bin/k8sop.js');

/** Arguments of node that run the command `k8sop-manifests`. */
export const manifestsArguments: readonly string[] = commandArguments(
  'builders',
  'src/bin/k8sop-manifests.ts',
  'dist/tools/k8sop-manifests.js',
);
