/** Compares the tests' model of the StatefulSet controller with recordings of a real one. */
import { existsSync, readFileSync } from 'node:fs';
import { join, resolve } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readStatefulSet } from './read-stateful-set.ts';
import { nextStep } from './stateful-set-rules.ts';

const root = resolve(import.meta.dirname, '../../../../..');
const rules = resolve(root, process.env['K8SOP_RULES'] ?? '../shared/conformance/rules');
const recorded = resolve(rules, '../kube-controller-manager-1.36.2');

function recording<T>(name: string): T {
  return (JSON.parse(readFileSync(join(recorded, `${name}.json`), 'utf8')) as { response: { body: T } }).response.body;
}

interface Pods {
  readonly items: readonly {
    readonly metadata: {
      readonly labels: { readonly 'controller-revision-hash': string };
      readonly deletionTimestamp?: string;
    };
  }[];
}

describe.skipIf(!existsSync(recorded))(`a recorded controller (skipped unless it is in ${recorded})`, () => {
  it('waits for the first pod before it creates the second, and its status shows that', async () => {
    expect((await readStatefulSet(recording('075-statefulset-waits-for-first'))).waits).toBe(true);
    expect((await readStatefulSet(recording('079-statefulset-updated'))).waits).toBe(false);
    const pods = [{ revision: 'a', ready: false }, undefined];
    expect(nextStep({ replicas: 2, policy: 'OrderedReady', revision: 'a', pods })).toBe('waits');
  });

  it('replaces the last pod first', () => {
    const { items } = recording<Pods>('078-statefulset-update-last-first');
    const removed = items.findIndex(({ metadata }) => metadata.deletionTimestamp !== undefined);
    const pods = items.map(({ metadata }) => ({
      revision: metadata.labels['controller-revision-hash'],
      ready: true,
    }));
    expect(nextStep({ replicas: 2, policy: 'OrderedReady', revision: 'new', pods })).toEqual({ remove: removed });
  });
});
