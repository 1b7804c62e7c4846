/** The port on which the pods serve webhooks. */
import { RuntimeError } from '@k8sop/runtime';
import type { Contribution, ContributionTarget } from '@k8sop/runtime/internal';
import { webhookPort as defaultPort } from '../webhook-names.ts';

export const addressVariable = 'K8SOP_WEBHOOK_ADDRESS';
export const firstUnprivilegedPort = 1_024;
const kubeletPort = 10_250;

/** The option `webhookPort`, or the port in the variable that moves the listener. @throws RuntimeError `OPTION_INVALID` */
export function webhookPortOf(
  webhookPort: number | undefined,
  { env, hostNetwork, probePort }: ContributionTarget,
  earlier: readonly Contribution[],
): number {
  const address = env.findLast(({ name }) => name === addressVariable)?.value || undefined;
  const listening = address === undefined ? undefined : Number(/:(\d+)$/.exec(address)?.[1]);
  const port = webhookPort ?? listening ?? defaultPort;
  if (address !== undefined && port !== listening) {
    throw invalid(`env ${addressVariable} ${JSON.stringify(address)} does not name the port; set only webhookPort`);
  }
  if (!Number.isInteger(port) || port < 1 || port > 65_535) {
    throw invalid(`webhookPort ${port} must be an integer from 1 to 65535`);
  }
  if (hostNetwork && (port === kubeletPort || port < firstUnprivilegedPort)) {
    throw invalid(`webhookPort ${port} is reserved on a node; with hostNetwork use another, such as ${defaultPort}`);
  }
  const used = [{ name: 'probes', port: probePort }, ...earlier.flatMap(({ ports = [] }) => ports)];
  const taken = used.find((other) => other.port === port);
  if (taken !== undefined)
    throw invalid(`webhookPort ${port} is already the pods' port for ${taken.name}; use another`);
  return port;
}

function invalid(message: string): RuntimeError {
  return new RuntimeError('OPTION_INVALID', `manifests: ${message}`);
}
