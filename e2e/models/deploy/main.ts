/** `npm run lab -- sim deploy [--log]`: seeded histories of deploys and uninstalls, with kills, outages, crashes and concurrent commands. */
import { generateHistory, type History, smallerHistories } from './history.ts';
import { runHistory } from './run-history.ts';
import { type Model, runSeeds } from '../run-seeds.ts';

await runSeeds(
  'deploy',
  { log: false },
  ({ log }): Model<History> => ({
    generate: generateHistory,
    run: async (history) => (await runHistory(history, log ? console.log : undefined))[0],
    smaller: smallerHistories,
    describe: ({ steps }) => steps.map((step) => JSON.stringify(step)),
  }),
);
