import { describe, expect, it } from 'vitest';
import { faultsOf, nameOf, type RunLog, sampleOf } from './faults.ts';

const step = (name: string, target: string) => ({ name, target, existed: true, reads: [] });
const requests = (number: number, ...names: string[]) =>
  names.map((name, index) => ({ name, id: `${number} ${index}`, step: number }));
const pods = Array.from({ length: 20 }, (_, index) => `patch pods default/db-${index}`);
const log: RunLog = {
  steps: [
    step('apply Db db', 'Db default/db'),
    step('delete Db db', 'Db default/db'),
    step('delete Job x', 'Job default/x'),
  ],
  writes: [...requests(1, ...pods, 'patch dbs/status default/db'), ...requests(2, 'delete pods default/db-0')],
  reads: requests(1, 'get secrets default/auth'),
  watched: new Set(['dbs']),
};
const all = faultsOf(log);
const sample = (budget: number, seed = 1) => sampleOf(all, log, { budget, seed }).map(nameOf);
const isAlwaysRun = (name: string) => /^(crash|lost-response|down|missed|delayed)-/.test(name);

describe('the sample of faults', () => {
  it('has all crashes and lost responses, and each other type for each kind of request, even with a budget of 0', () => {
    expect(sample(0).filter(isAlwaysRun)).toEqual(all.map(nameOf).filter(isAlwaysRun));
    const others = sample(0).filter((name) => !isAlwaysRun(name));
    expect(others).toEqual(
      expect.arrayContaining([
        'rejected-write-21',
        'rejected-write-22',
        'outage-21',
        'outage-22',
        'race-21',
        'failed-read-1',
      ]),
    );
    expect(others).toHaveLength(10);
  });

  it('fills the budget, depends only on the seed, and is complete with Infinity', () => {
    expect(sample(30).filter((name) => !isAlwaysRun(name))).toHaveLength(30);
    expect(sample(30)).toEqual(sample(30));
    expect(sample(30)).not.toEqual(sample(30, 2));
    expect(sample(Number.POSITIVE_INFINITY)).toEqual(all.map(nameOf));
  });

  it('has no race with the deletion of an object that the scenario did not apply', () => {
    expect(
      all
        .map(nameOf)
        .filter((name) => name.startsWith('race'))
        .at(-1),
    ).toBe('race-21');
  });
});
