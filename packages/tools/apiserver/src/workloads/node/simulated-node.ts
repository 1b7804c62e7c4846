/** Nodes that are ready as soon as they exist. */
import type { V1Node, V1NodeCondition } from '@k8sop/builders/k8s/core/v1';
import { kubernetesMinor } from '@k8sop/builders/internal/schema';
import { timestamp } from '../../store/clock.ts';
import type { Controller } from '../controller.ts';

const capacity = { cpu: '1k', memory: '4Ti', pods: '10k', 'ephemeral-storage': '100Ti' };

/** A node as a kubelet registers it. */
export function newNode(name: string): V1Node {
  const labels = { 'kubernetes.io/arch': 'amd64', 'kubernetes.io/hostname': name, 'kubernetes.io/os': 'linux' };
  return { apiVersion: 'v1', kind: 'Node', metadata: { name, labels } };
}

export function addressOf(node: V1Node | undefined): string {
  return node?.status?.addresses?.find(({ type }) => type === 'InternalIP')?.address ?? '127.0.0.1';
}

/** Makes nodes ready, including those that users create. Existing conditions are kept. */
export const simulatedNodes: Controller<'nodes'> = {
  name: 'kubelet',
  kind: 'nodes',
  watches: {},
  async reconcile(node, cluster) {
    const { status = {}, metadata } = node;
    if (status.conditions !== undefined) return undefined;
    const addresses = status.addresses ?? [
      { type: 'InternalIP', address: `172.18.0.${cluster.list('nodes').indexOf(node) + 2}` },
      { type: 'Hostname', address: metadata.name ?? '' },
    ];
    const conditions = conditionsAt(timestamp(cluster.nowMs()));
    const allocatable = status.allocatable ?? status.capacity ?? capacity;
    await cluster.updateStatus('nodes', {
      ...node,
      status: { capacity: allocatable, ...status, allocatable, addresses, conditions, nodeInfo },
    });
    return undefined;
  },
};

const nodeInfo = {
  architecture: 'amd64',
  bootID: '',
  containerRuntimeVersion: 'simulated://1',
  kernelVersion: 'simulated',
  kubeProxyVersion: '',
  kubeletVersion: `v${kubernetesMinor}.0`,
  machineID: '',
  operatingSystem: 'linux',
  osImage: 'simulated',
  systemUUID: '',
};

function conditionsAt(now: string): V1NodeCondition[] {
  const times = { lastHeartbeatTime: now, lastTransitionTime: now };
  const fine = (type: string, reason: string, message: string): V1NodeCondition => {
    return { type, status: 'False', ...times, reason, message };
  };
  return [
    fine('MemoryPressure', 'KubeletHasSufficientMemory', 'kubelet has sufficient memory available'),
    fine('DiskPressure', 'KubeletHasNoDiskPressure', 'kubelet has no disk pressure'),
    fine('PIDPressure', 'KubeletHasSufficientPID', 'kubelet has sufficient PID available'),
    { type: 'Ready', status: 'True', ...times, reason: 'KubeletReady', message: 'kubelet is posting ready status' },
  ];
}
