/** Allocates cluster IPs and node ports, and rejects those that another Service has. */
import type { Place } from '../../schema/rules/place.ts';
import type { Collection } from '../../store/collection.ts';
import type { JsonObject, KubeObject } from '../../store/kube-object.ts';
import type { RandomSource } from '../../store/random-source.ts';
import { objectAt, objectsAt, textAt } from '../../store/read-member.ts';
import { internalFailure } from '../reply/status-error.ts';

const firstNodePort = 30_000;
const lastNodePort = 32_767;
const addressPrefix = '10.96.';
const maxTries = 64;

export interface ServiceAllocation {
  readonly services: Collection;
  readonly random: RandomSource;
  /** A dry run accepts node ports outside the range, as Kubernetes does. */
  readonly dryRun: boolean;
}

// --- addresses ----------------------------------------------------------------------------------------------------

/** Sets the requested cluster IP, or a free one. */
export function withAddress(spec: JsonObject, at: Place, { services, random }: ServiceAllocation): JsonObject {
  const requested = textAt(spec, 'clusterIP');
  if (requested === '') {
    const address = freeAddress(services, random);
    return { ...spec, clusterIP: address, clusterIPs: [address] };
  }
  const problem = requested.startsWith(addressPrefix)
    ? holds(services, (other) => textAt(other, 'clusterIP') === requested) && 'provided IP is already allocated'
    : `the provided IP (${requested}) is not in the valid range. The range of valid IPs is ${addressPrefix}0.0/16`;
  if (problem !== false)
    at.field('clusterIPs').invalid(spec['clusterIPs'], `failed to allocate IP ${requested}: ${problem}`);
  return spec;
}

/** From 10.96.0.0/16, without the first addresses. */
function freeAddress(services: Collection, random: RandomSource): string {
  const used = addressesIn(services);
  for (let i = 0; ; i++) {
    const address = `${addressPrefix}${1 + random.below(254)}.${1 + random.below(254)}`;
    if (!used.has(address) || i === maxTries) return address;
  }
}

/** The addresses in use, per collection of Services; kept up to date by events, because there may be thousands. */
const usedAddresses = new WeakMap<Collection, Set<string>>();

function addressesIn(services: Collection): ReadonlySet<string> {
  const known = usedAddresses.get(services);
  if (known !== undefined) return known;
  const used = new Set<string>();
  services.forEach(undefined, ({ object }) => used.add(addressOf(object)));
  services.subscribe(({ type, entry }) => {
    if (type === 'DELETED') used.delete(addressOf(entry.object));
    else used.add(addressOf(entry.object));
  });
  usedAddresses.set(services, used);
  return used;
}

function addressOf(service: KubeObject): string {
  return textAt(objectAt(service, 'spec'), 'clusterIP');
}

// --- node ports ---------------------------------------------------------------------------------------------------

/**
 * Node ports for the ports that need one. Two protocols on one port share it, as DNS needs. `before` is the stored
 * spec: its node ports are kept, matched by port name.
 */
export function withNodePorts(
  spec: JsonObject,
  before: JsonObject,
  at: Place,
  allocation: ServiceAllocation,
): JsonObject {
  const old = objectsAt(before, 'ports').filter((port) => numberOf(port) !== 0);
  const own = new Set(old.map(numberOf));
  const taken = new Set<number>();
  allocation.services.forEach(undefined, ({ object }) => {
    for (const port of objectsAt(objectAt(object, 'spec'), 'ports'))
      if (!own.has(numberOf(port))) taken.add(numberOf(port));
  });
  const given = objectsAt(spec, 'ports');
  const requested = new Set(given.map(numberOf));
  const allocates = spec['type'] !== 'LoadBalancer' || spec['allocateLoadBalancerNodePorts'] !== false;
  const byPort = new Map<unknown, number>();
  const ports = given.map((port, index): JsonObject => {
    const kept = old.find(({ name = '' }) => name === (port['name'] ?? ''));
    const keeps = kept !== undefined && !requested.has(numberOf(kept));
    const wanted = numberOf(port) || (keeps ? numberOf(kept) : 0);
    if (wanted !== 0 && wanted !== byPort.get(port['port']) && !own.has(wanted)) {
      const problem = nodePortProblem(wanted, taken, allocation);
      if (problem !== undefined) at.field('ports').index(index).field('nodePort').invalid(wanted, problem);
    }
    if (wanted === 0 && !allocates) return port;
    const shared =
      byPort.get(port['port']) ?? given.map((one) => (one['port'] === port['port'] ? numberOf(one) : 0)).find(Boolean);
    const nodePort = wanted || shared || freePort(taken, allocation.random);
    taken.add(nodePort);
    byPort.set(port['port'], nodePort);
    return nodePort === port['nodePort'] ? port : { ...port, nodePort };
  });
  return ports.length === 0 ? spec : { ...spec, ports };
}

/** Allocates the `healthCheckNodePort`, which only load balancers with `externalTrafficPolicy: Local` use. */
export function withHealthPort(spec: JsonObject, before: JsonObject, allocation: ServiceAllocation): JsonObject {
  const requested = Number(spec['healthCheckNodePort'] ?? 0);
  if (requested !== 0) {
    if (!before['healthCheckNodePort']) assertHealthPortInRange(requested, allocation); // validation rejects a change
    return spec;
  }
  const taken = new Set(objectsAt(spec, 'ports').map(numberOf));
  allocation.services.forEach(undefined, ({ object }) => {
    const other = objectAt(object, 'spec');
    for (const port of objectsAt(other, 'ports')) taken.add(numberOf(port));
    taken.add(Number(other['healthCheckNodePort'] ?? 0));
  });
  return { ...spec, healthCheckNodePort: before['healthCheckNodePort'] ?? freePort(taken, allocation.random) };
}

/** @throws StatusError 500, as Kubernetes does. */
function assertHealthPortInRange(port: number, allocation: ServiceAllocation): void {
  const problem = rangeProblem(port, allocation);
  if (problem !== undefined)
    throw internalFailure(`failed to allocate requested HealthCheck NodePort ${port}: ${problem}`);
}

function nodePortProblem(port: number, taken: ReadonlySet<number>, allocation: ServiceAllocation): string | undefined {
  return taken.has(port) ? 'provided port is already allocated' : rangeProblem(port, allocation);
}

function rangeProblem(port: number, { dryRun }: ServiceAllocation): string | undefined {
  if (dryRun || (port >= firstNodePort && port <= lastNodePort)) return undefined;
  return `provided port is not in the valid range. The range of valid ports is ${firstNodePort}-${lastNodePort}`;
}

function freePort(taken: ReadonlySet<number>, random: RandomSource): number {
  const count = lastNodePort - firstNodePort + 1;
  const start = random.below(count);
  for (let i = 0; i < count; i++) {
    const port = firstNodePort + ((start + i) % count);
    if (!taken.has(port)) return port;
  }
  return firstNodePort;
}

function numberOf({ nodePort }: JsonObject): number {
  return typeof nodePort === 'number' ? nodePort : 0;
}

function holds(services: Collection, test: (spec: JsonObject) => boolean): boolean {
  let isFound = false;
  services.forEach(undefined, ({ object }) => {
    isFound ||= test(objectAt(object, 'spec'));
  });
  return isFound;
}
