/**
 * `k8sop-raft discard`: a person confirms that a generation may be abandoned. The command only marks the membership ConfigMap. A
 * node bootstraps the next generation once it has proven, from inside the network, that the majority is permanently lost. If the
 * ConfigMap is missing, the confirmation lets an empty node bootstrap without waiting for the silent replicas.
 */
import { RaftError } from '@k8sop/raft-core';
import { HttpKubeClient, openClusterAuth, sleep } from '@k8sop/runtime';
import { noMetrics, silentLogger, systemClock, systemRandom } from '@k8sop/runtime/internal';
import { readClusterEnvironment, readPodEnvironment } from '../env.ts';
import {
  type MembershipRecord,
  MembershipConfigMap,
  type StoredRecord,
} from '../raft/bootstrap/membership-config-map.ts';
import type { RaftCommandOutput } from './command-output.ts';

export interface DiscardOptions {
  readonly clusterName: string;
  /** @default `POD_NAMESPACE`, else the service account's, else 'default' */
  readonly namespace: string | undefined;
  readonly kubeconfig: string | undefined;
  readonly acceptDataLoss: boolean;
  /** Withdraws the confirmation. */
  readonly withdraw: boolean;
  /** How long to wait for the next generation. */
  readonly waitMs: number;
  readonly json: boolean;
}

const pollMs = 500;
/** A confirmation that stayed would let a later loss of the majority discard the state unasked. */
const confirmationMs = 60 * 60_000;

/** @returns 0 once the next generation is bootstrapped, or the confirmation withdrawn; 1 otherwise. */
export async function discardCommand(options: DiscardOptions, output: RaftCommandOutput): Promise<number> {
  const { clusterName, kubeconfig } = options;
  const namespace = options.namespace ?? readPodEnvironment().namespace;
  const cluster = readClusterEnvironment();
  const auth = await openClusterAuth(kubeconfig === undefined ? cluster : { kubeconfig, proxies: cluster.proxies });
  const ports = { clock: systemClock, random: systemRandom, logger: silentLogger, metrics: noMetrics };
  await using client = new HttpKubeClient({ ...ports, auth, userAgent: 'k8sop-raft' });
  const configMap = new MembershipConfigMap(client, { namespace, clusterName });
  const signal = AbortSignal.timeout(options.waitMs + 30_000);
  const stored = await configMap.read(signal);
  if (stored === undefined && options.acceptDataLoss) return await bootstrapAgain(configMap, options, signal, output);
  const { record } = stored ?? missing(configMap);
  const print = (type: string, text: string): void =>
    output.out(options.json ? `${JSON.stringify({ ...summary(record), type })}\n` : text);
  if (options.withdraw) {
    await mark(configMap, undefined, signal);
    print('withdrawn', `cluster ${clusterName}: generation ${record.generation} is kept\n`);
    return 0;
  }
  if (!options.acceptDataLoss) {
    print('refused', textOf(clusterName, record));
    output.err('k8sop-raft: nothing was changed; run it again with --accept-data-loss to confirm\n');
    return 1;
  }
  const until = new Date(systemClock.wallMs() + confirmationMs).toISOString();
  await mark(configMap, { generation: record.generation, until }, signal);
  const next = await awaitRecord(configMap, (now) => now.generation > record.generation, options.waitMs, signal);
  if (next === undefined) {
    output.err(
      `k8sop-raft: confirmed, but no node has found the majority lost within ${options.waitMs} ms. The confirmation expires in an hour, ` +
        `at ${until}, or with --withdraw. 'k8sop-raft status' on each pod prints what it waits for; an unreachable pod does not count as lost\n`,
    );
    return 1;
  }
  const founder = next.founder.id - 1;
  const text = `cluster ${clusterName}: ${founder} bootstrapped generation ${next.generation}; the others join it automatically\n`;
  output.out(options.json ? `${JSON.stringify({ ...summary(next), type: 'discarded' })}\n` : text);
  return 0;
}

/** The ConfigMap is missing, and a person confirms that no cluster is left: an empty node may bootstrap. */
async function bootstrapAgain(
  configMap: MembershipConfigMap,
  { clusterName, waitMs, json }: DiscardOptions,
  signal: AbortSignal,
  output: RaftCommandOutput,
): Promise<number> {
  await configMap.vacate(signal);
  const found = await awaitRecord(configMap, () => true, waitMs, signal);
  if (found === undefined) {
    output.err(
      `k8sop-raft: confirmed in ConfigMap ${configMap.name}, but no empty node has bootstrapped a cluster within ${waitMs} ms. ` +
        `'k8sop-raft status' on each pod prints what it waits for; to withdraw the confirmation, delete the ConfigMap\n`,
    );
    return 1;
  }
  const text = `cluster ${clusterName}: recorded as ${found.clusterId}, generation ${found.generation}\n`;
  output.out(json ? `${JSON.stringify({ ...summary(found), type: 'discarded' })}\n` : text);
  return 0;
}

async function readRecord(configMap: MembershipConfigMap, signal: AbortSignal): Promise<StoredRecord> {
  return (await configMap.read(signal)) ?? missing(configMap);
}

function missing(configMap: MembershipConfigMap): never {
  throw new RaftError(
    'RAFT_INVALID_INPUT',
    `there is no ConfigMap ${configMap.name}: check the cluster's name, as given to RaftConfig, and --namespace. If it was deleted, ` +
      `a leader recreates it within 10 s, and k8sop-raft restore works without it. If there is no state to keep, and no member of ` +
      `an earlier cluster can come back, run this again with --accept-data-loss: then an empty pod bootstraps a new cluster`,
  );
}

/** Sets or withdraws the confirmation, and retries on a conflict. */
async function mark(
  configMap: MembershipConfigMap,
  agreed: { readonly generation: number; readonly until: string } | undefined,
  signal: AbortSignal,
): Promise<void> {
  for (;;) {
    signal.throwIfAborted();
    const stored = await readRecord(configMap, signal);
    const { abandon: _before, abandonUntil: _expiry, ...record } = stored.record;
    if (agreed !== undefined && record.generation !== agreed.generation) return; // already abandoned
    const next = agreed === undefined ? record : { ...record, abandon: agreed.generation, abandonUntil: agreed.until };
    if ((await configMap.swap(stored, next, signal)) !== undefined) return;
  }
}

async function awaitRecord(
  configMap: MembershipConfigMap,
  wanted: (record: MembershipRecord) => boolean,
  waitMs: number,
  signal: AbortSignal,
): Promise<MembershipRecord | undefined> {
  const limitMs = systemClock.nowMs() + waitMs;
  for (;;) {
    const stored = await configMap.read(signal);
    if (stored !== undefined && wanted(stored.record)) return stored.record;
    if (systemClock.nowMs() >= limitMs) return undefined;
    await sleep(systemClock, pollMs, { signal });
  }
}

function summary({ clusterId, generation, founder, voters }: MembershipRecord): object {
  return { clusterId, generation, founder: founder.id - 1, voters: voters.map(({ id }) => id - 1) };
}

function textOf(clusterName: string, { clusterId, generation, voters }: MembershipRecord): string {
  const ordinals = voters.map(({ id }) => id - 1).join(', ');
  return (
    `cluster ${clusterName} (${clusterId}), generation ${generation}, voters ${ordinals}\n` +
    `The command abandons this generation: everything in ctx.replicated is lost, and data directories that still\n` +
    `hold it are quarantined (corrupt-<n>), not deleted. Your custom resources are not touched.\n` +
    `It happens only if a majority of the voters' pods respond with empty storage, within an hour of the confirmation.\n` +
    `To keep the state of an operator instead, run recover --keep-state in a pod that still has its volume, or restore a backup.\n`
  );
}
