/**
 * Where the processes of an experiment find the packages: in their sources or built, as the process that starts them. Vitest uses
 * sources; `npm test` has built the packages before, and built ones start in half the time.
 */
const condition = '--conditions=@k8sop/source';
const { VITEST, K8SOP_TEST_BUILT } = process.env;

const usesSources: boolean =
  K8SOP_TEST_BUILT !== 'yes' && (VITEST !== undefined || process.execArgv.includes(condition));

/** Arguments of node that come before the program. */
export const nodeArguments: readonly string[] = usesSources ? [condition] : [];
