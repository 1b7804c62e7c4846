/** `k8sop-raft restore` and `recover --keep-state`: print what can be lost, and then ask the replica of this pod to do the work. */
import { fstatSync } from 'node:fs';
import type { Readable } from 'node:stream';
import { json } from 'node:stream/consumers';
import { setTimeout as sleep } from 'node:timers/promises';
import { systemClock } from '@k8sop/runtime/internal';
import { sizeText } from '../raft/protocol/map-size.ts';
import { emptyInputProblem } from '../raft/restore/control-server.ts';
import type { RestoreSource } from '../raft/restore/restore-rule.ts';
import type { RestorePlan, RestoreResult } from '../raft/restore/state-restore.ts';
import { type BackupSummary, verifyBackup } from '../raft/restore/verify-backup.ts';
import type { RaftCommandOutput, RaftCommandStreams } from './command-output.ts';
import { askReplica, dataDirectoryOf } from './control-client.ts';

export interface RestoreOptions {
  readonly source: RestoreSource;
  /** @default `K8SOP_RAFT_DATA_DIR` */
  readonly dataDir: string | undefined;
  /** If these are given, the replica must have them. */
  readonly clusterName: string | undefined;
  readonly namespace: string | undefined;
  readonly acceptDataLoss: boolean;
  /** How long to wait for pods that are starting or stopping. */
  readonly waitMs: number;
  readonly json: boolean;
}

const pollMs = 500;
const idleInputMs = 10_000;
const silentInputMs = 5_000;
/** With `-i`, the container reads a pipe, whatever the input of kubectl is. */
const planOnlyAdvice = 'without one, omit -i of kubectl exec, or add < /dev/null if you do not use kubectl exec';

/** @returns 0 once the next generation has the state; 1 without a confirmation. @throws the reason for any other outcome. */
export async function restoreCommand(
  options: RestoreOptions,
  { stdin }: RaftCommandStreams,
  output: RaftCommandOutput,
): Promise<number> {
  if (options.source === 'ownLog') return await restore(options, undefined, output);
  if (!options.acceptDataLoss && isDevice(stdin)) {
    output.err(`k8sop-raft: no file was verified: ${emptyInputProblem}\n`);
    return await restore(options, undefined, output);
  }
  if (stdin.isTTY) throw new Error('the input is a terminal; pass the file with <, and -i without -t to kubectl exec');
  try {
    return await restore(options, stdin, output);
  } finally {
    discardRest(stdin);
  }
}

async function restore(
  options: RestoreOptions,
  backup: Readable | undefined,
  output: RaftCommandOutput,
): Promise<number> {
  const { source, acceptDataLoss } = options;
  const dataDir = dataDirectoryOf(options.dataDir, 'pass it as --data-dir');
  const plan = await awaitPlan(dataDir, options, output);
  const { clusterName, verdict, loss } = plan;
  // The input can be read only once. After a confirmation, the replica verifies it.
  const summary = backup === undefined || acceptDataLoss ? undefined : await verifyInput(backup, output);
  if (verdict.type === 'pending' || verdict.type === 'rejected') {
    if (!options.json) output.out(contentLine(summary)); // a user checks the file before the scale-down
    throw new Error(`nothing was changed: ${verdict.why}`);
  }
  if (options.json) output.out(`${JSON.stringify({ type: 'planned', why: verdict.why, loss, backup: summary })}\n`);
  else output.out(`cluster ${clusterName}: ${verdict.why}\n${contentLine(summary)}${loss}\n${consequences}\n`);
  if (!acceptDataLoss) {
    output.err('k8sop-raft: nothing was changed; run it again with --accept-data-loss to confirm\n');
    return 1;
  }
  const result = (await json(await askReplica(dataDir, `/restore/${source}`, backup))) as RestoreResult;
  const text = `cluster ${clusterName}: generation ${result.generation} has the state, and the other replicas join it automatically\nthe former files are in ${result.kept}\n`;
  output.out(options.json ? `${JSON.stringify({ type: 'restored', ...result })}\n` : text);
  return 0;
}

const consequences =
  'Kubernetes objects are not touched, so they can be ahead of the map. Former files are quarantined (corrupt-<n>), not deleted.';

function contentLine(summary: BackupSummary | undefined): string {
  if (summary === undefined) return '';
  return `The backup is complete, and holds ${sizeText(summary)}, up to index ${summary.lastIndex} of generation ${summary.generation}.\n`;
}

/** A terminal or `/dev/null` is not a file. An empty file or pipe is a backup that has failed. */
function isDevice(input: Readable): boolean {
  return 'fd' in input && typeof input.fd === 'number' && fstatSync(input.fd).isCharacterDevice();
}

/** It waits without a limit, because a download or a prompt for a passphrase may precede the first byte. */
async function verifyInput(input: Readable, output: RaftCommandOutput): Promise<BackupSummary> {
  const notice = setTimeout(() => {
    if (!input.readableDidRead) output.err(`k8sop-raft: waiting for the file; ${planOnlyAdvice}\n`);
  }, silentInputMs);
  try {
    return await verifyBackup(input.iterator({ destroyOnReturn: false }), { signal: new AbortController().signal });
  } catch (cause) {
    const problem = input.readableDidRead ? (cause as Error).message : emptyInputProblem;
    throw new Error(`nothing was changed: ${problem}`, { cause });
  } finally {
    clearTimeout(notice);
  }
}

/** `kubectl exec -i` hangs if a command exits before the end of its input. So the process reads on, for as long as data arrives. */
function discardRest(input: Readable): void {
  const idle = setTimeout(() => input.destroy(), idleInputMs).unref();
  input.on('data', () => idle.refresh());
  input.on('error', () => {}); // the command has its result already
  input.resume();
}

/** Waits only for a command that is confirmed. */
async function awaitPlan(dataDir: string, options: RestoreOptions, output: RaftCommandOutput): Promise<RestorePlan> {
  const limitMs = systemClock.nowMs() + (options.acceptDataLoss ? options.waitMs : 0);
  for (let reported = ''; ; await sleep(pollMs)) {
    const plan = (await json(await askReplica(dataDir, `/plan/${options.source}`))) as RestorePlan;
    assertSameCluster(plan, options);
    const { type, why } = plan.verdict;
    if (type !== 'pending' || systemClock.nowMs() >= limitMs) return plan;
    if (why !== reported) output.err(`k8sop-raft: waiting: ${why}\n`);
    reported = why;
  }
}

function assertSameCluster(plan: RestorePlan, options: RestoreOptions): void {
  const { clusterName = plan.clusterName, namespace = plan.namespace } = options;
  if (clusterName === plan.clusterName && namespace === plan.namespace) return;
  throw new Error(
    `this replica belongs to cluster ${plan.namespace}/${plan.clusterName}, and not to ${namespace}/${clusterName}; run the command in a pod of that cluster`,
  );
}
