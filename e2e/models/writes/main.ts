/** `npm run sim -- writes`: compares `ctx.apply`, `ctx.patch` and `ctx.setStatus` with plain requests, on a real control plane. */
import { ControlPlane } from '../../harness/control-plane.ts';
import { Differential } from './differential.ts';
import { generateHistory, type History, smallerHistories } from './history.ts';
import { type Model, runSeeds } from '../run-seeds.ts';

await runSeeds('writes', { jobs: 4 }, async (_, signal): Promise<Model<History>> => {
  await using resources = new AsyncDisposableStack();
  const plane = resources.use(await ControlPlane.start(signal, { controllers: false }));
  const differential = resources.use(await Differential.start(plane));
  const kept = resources.move();
  return {
    generate: generateHistory,
    run: (history) => differential.run(history),
    smaller: smallerHistories,
    describe: ({ steps, ...rest }) => [JSON.stringify(rest), ...steps.map((step) => JSON.stringify(step))],
    summary: () => ({ applies: { ...differential.counts } }),
    [Symbol.asyncDispose]: () => kept.disposeAsync(),
  };
});
