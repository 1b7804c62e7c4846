import { expect, it } from 'vitest';
import { isLeftoverJob, wasWrittenInThisCluster } from './leftover-job.ts';

const at = (second: number): string => `2026-01-01T00:00:0${second}Z`;
const backup = { apiVersion: 'example.com/v1', kind: 'Backup' };
const owner = { ...backup, metadata: { name: 'a', uid: 'new', creationTimestamp: at(5) } };
const ownerReferences = [{ ...backup, name: 'a', uid: 'old', controller: true }];
const metadata = { name: 'a', creationTimestamp: at(2), ownerReferences };
const job = (type: string, second: number, more: object = {}) => ({
  apiVersion: 'batch/v1',
  kind: 'Job',
  metadata: { ...metadata, ...more },
  status: { conditions: [{ type, status: 'True', lastTransitionTime: at(second) }] },
});
const exited = (second: number) => ({ state: { terminated: { finishedAt: at(second) } } });
const pod = (phase: string, seconds: number[], restartPolicy = 'Never') => ({
  apiVersion: 'v1',
  kind: 'Pod',
  metadata,
  spec: { restartPolicy },
  status: { phase, containerStatuses: seconds.map(exited) },
});
const actor = { owner, goneOwners: new Set(['old']) };

it.each([
  ['a complete Job', job('Complete', 3)],
  ['a failed Job', job('Failed', 3)],
  ["a Job that finished in the second of the owner's creation", job('Complete', 5)],
  ['a pod that has succeeded', pod('Succeeded', [3, 4])],
  ['a pod that its node has rejected', pod('Failed', [])],
])('a new owner waits for %s of its predecessor', (_, present) => {
  expect(isLeftoverJob(present, actor)).toBe(true);
});

it.each([
  ['an unfinished Job', job('Suspended', 3)],
  ["a Job that finished after the owner's creation", job('Complete', 6)],
  ['a Job that was restored with its status', job('Complete', 1)],
  ['an orphaned Job', job('Complete', 3, { ownerReferences: [] })],
  ['a kept Job', job('Complete', 3, { annotations: { 'k8sop.dev/keep': 'true' } })],
  ['a custom resource named Job', { ...job('Complete', 3), apiVersion: 'example.com/v1' }],
  ['a running pod', pod('Running', [3])],
  ["a pod whose last container exited after the owner's creation", pod('Succeeded', [3, 6])],
  ['an evicted server pod', pod('Failed', [3], 'Always')],
])('a new owner does not wait for %s', (_, present) => {
  expect(isLeftoverJob(present, actor)).toBe(false);
});

it.each([
  ['that it has applied', [{ manager: 'backups', time: at(2) }], true],
  ['whose admission took 30 s', [{ manager: 'backups', time: '2025-12-31T23:59:32Z' }], true],
  ['that was restored with its managedFields', [{ manager: 'backups', time: '2025-12-31T23:59:00Z' }], false],
  ['that a restore has created', [{ manager: 'velero', time: at(2) }], false],
])('a controller recognises whether it created a Job %s', (_, managedFields, isOwn) => {
  expect(wasWrittenInThisCluster(job('Complete', 3, { managedFields }), 'backups')).toBe(isOwn);
});
