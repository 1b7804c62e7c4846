/** On which versions of Kubernetes `k8sop deploy` warns. */
import { expect, it } from 'vitest';
import { faultyVersionAdvice } from '../src/commands/installation/deploy/faulty-versions.ts';

it.each(['v1.36.0', 'v1.36.1+k3s1', 'v1.36.2-eks-1'])('advises 1.36.3 on %s', (version) => {
  expect(faultyVersionAdvice(version)).toMatch(/^Kubernetes 1\.36\.\d .*onImmutable.*1\.36\.3 or later/);
});

it.each(['v1.35.2', 'v1.36.3', 'v1.36.10', 'v1.36.21-gke.1', 'v1.37.0', undefined])(
  'has no advice on %s',
  (version) => {
    expect(faultyVersionAdvice(version)).toBeUndefined();
  },
);
