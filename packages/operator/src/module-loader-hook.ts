/**
 * Tools such as `k8sop manifests` import a module to learn of its operator, and the module may call `.run()`. A tool sets a
 * function under this symbol, and gets what would have started. The symbol is global because the tool may have another copy of
 * this package.
 */
const taker = Symbol.for('k8sop.take');

/** Never settles when a tool has taken `runnable`; undefined when it has to run. */
export function takenByTool(runnable: object): Promise<never> | undefined {
  const take = (globalThis as { [taker]?: (runnable: object) => void })[taker];
  if (take === undefined) return undefined;
  take(runnable);
  return new Promise<never>(() => {});
}
