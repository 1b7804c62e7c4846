import { expect, it } from 'vitest';
import { conditionCounts } from './condition-counts.ts';

it('does not count a pod that has finished as not ready', () => {
  const conditions = [{ type: 'Ready', status: 'False' }];
  const objects = [
    ...['Succeeded', 'Failed', 'Running'].map((phase) => ({ apiVersion: 'v1', kind: 'Pod', phase })),
    { apiVersion: 'example.com/v1', kind: 'Backup', phase: 'Failed' },
  ].map(({ phase, ...type }) => ({ ...type, metadata: {}, status: { phase, conditions } }));
  expect(conditionCounts(objects).filter(({ count }) => count > 0)).toEqual([
    { condition: 'Ready', status: 'False', count: 2 },
    { condition: 'Ready', status: 'None', count: 2 },
    { condition: 'Degraded', status: 'None', count: 4 },
  ]);
});
