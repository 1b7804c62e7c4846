/** The order in which `checkRecovery` and `checkSpecs` spend a budget of runs. Pure. */
import { seededRandom } from '@k8sop/runtime/internal';

/** `items` in a random order in which the groups take turns, so that each group has one item before any has two. */
export function inTurns<T>(items: readonly T[], groupOf: (item: T) => string, seed: number): readonly T[] {
  const random = seededRandom(seed);
  const shuffled = items.map((item) => ({ item, order: random.next() })).sort((a, b) => a.order - b.order);
  return [...Map.groupBy(shuffled, ({ item }) => groupOf(item)).values()]
    .flatMap((group) => group.map(({ item }, round) => ({ item, round })))
    .sort((a, b) => a.round - b.round)
    .map(({ item }) => item);
}
