/**
 * The order of `ctx.applyAll`: one loop for each namespace, several of them concurrently. It knows nothing of manifests.
 *
 * A step without a namespace divides the list. It waits for all earlier steps, and the later ones wait for it. Their namespaces are asked
 * for only then, because that step may install the CRD of a later one.
 */

export interface LoopOptions<Step> {
  /** The maximum number of loops that proceed at the same time. They begin in the order of their first steps. */
  readonly concurrency: number;
  /** Undefined for a step that concerns all namespaces. */
  readonly namespaceOf: (step: Step) => Promise<string | undefined>;
  /** Resolves with whether the step has succeeded. */
  readonly run: (step: Step) => Promise<boolean>;
}

/**
 * Runs each step unless an earlier step of its namespace, or an earlier one without a namespace, has failed.
 * @throws what `run` throws, without waiting for the steps in progress. No step begins after that.
 */
export async function runNamespaceLoops<Step>(
  steps: readonly Step[],
  { concurrency, namespaceOf, run }: LoopOptions<Step>,
): Promise<void> {
  const waiting = new Map<string, Step[]>();
  const failed = new Set<string>();
  let hasThrown = false;

  /** All workers share one iterator. */
  const work = async (loops: Iterable<[string, Step[]]>): Promise<void> => {
    try {
      for (const [namespace, loop] of loops) {
        for (const step of loop) {
          if (hasThrown) return;
          if (!failed.has(namespace) && !(await run(step))) failed.add(namespace);
        }
      }
    } catch (error) {
      hasThrown = true;
      throw error;
    }
  };
  const runWaiting = async (): Promise<void> => {
    const loops = waiting.entries();
    await Promise.all(Array.from({ length: Math.min(concurrency, waiting.size) }, () => work(loops)));
    waiting.clear();
  };

  for (const step of steps) {
    const namespace = await namespaceOf(step);
    if (namespace === undefined) {
      await runWaiting();
      if (!(await run(step))) return;
    } else if (waiting.has(namespace)) waiting.get(namespace)?.push(step);
    else waiting.set(namespace, [step]);
  }
  await runWaiting();
}
