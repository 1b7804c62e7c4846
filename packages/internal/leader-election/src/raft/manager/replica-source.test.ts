import { expect, it, vi } from 'vitest';
import type { WantedReplicas } from '../membership/membership-plan.ts';
import { ReplicaSource } from './replica-source.ts';

const replicas = (admitted: number, kept = admitted): WantedReplicas => ({
  admitted: { start: 0, end: admitted },
  kept: { start: 0, end: kept },
});

function sourceOfFive(peers: Record<number, string> | undefined) {
  const ports = { setReplicas: vi.fn<(wanted: WantedReplicas) => void>(), warn: vi.fn<(message: string) => void>() };
  const settings = { peers, namespace: 'default', set: 'c' };
  return { ...ports, source: new ReplicaSource({ ...ports, settings, memberIds: () => [1, 2, 3, 4, 5] }) };
}

it('with DNS discovery, the StatefulSet decides until the program calls followReplicas', () => {
  const { source, setReplicas } = sourceOfFive(undefined);
  source.fromStatefulSet(replicas(3));
  source.fromProgram(replicas(1));
  source.fromStatefulSet(replicas(3));
  expect(setReplicas.mock.calls).toMatchObject([[replicas(3)], [replicas(1)], [replicas(1)]]);
});

it('with listed peers, a confirmed scale-down removes no member, and causes one warning', () => {
  const { source, setReplicas, warn } = sourceOfFive({});
  source.fromStatefulSet(replicas(5));
  source.fromStatefulSet(replicas(3, 5));
  expect(warn).not.toHaveBeenCalled();
  source.fromStatefulSet(replicas(3));
  source.fromStatefulSet(replicas(3));
  expect(warn.mock.calls).toEqual([[expect.stringContaining('the ordinals 3, 4 are still members')]]);
  expect(setReplicas.mock.lastCall).toMatchObject([{ admitted: undefined, kept: undefined }]);
});

it('listed peers that were never in the StatefulSet cause no warning', () => {
  const { source, warn } = sourceOfFive({});
  source.fromStatefulSet(replicas(2));
  expect(warn).not.toHaveBeenCalled();
});
