/** Logs why a node without a leader waits, and the way out. `node-lifecycle.ts` decides, and this file only reports. */
import type { ClusterName, NodeId } from '@k8sop/raft-core';
import { isRestoredCluster } from '@k8sop/raft-core/internal';
import type { Clock } from '@k8sop/runtime';
import { redactedMessageOf } from '@k8sop/runtime/internal';
import type { MemberState } from '../protocol/participating-node.ts';
import { electionGraceMs, type RaftSettings } from '../settings/raft-settings.ts';
import { ReportLimiter } from '../protocol/report-limiter.ts';
import { hearsLeader, ordinalsOf, quarantineHolders, type SelfDescription, survivorsOf } from './lost-majority.ts';
import type { MembershipConfigMap, MembershipRecord } from './membership-config-map.ts';
import { missingVoters } from './missing-voters.ts';
import { forbiddenVerb, rbacAdvice } from './rbac-advice.ts';
import {
  discardCommand,
  intactRemainderAdvice,
  lostMajorityWayOut,
  missingConfigMapAdvice,
  missingVotersAdvice,
  quarantineAdvice,
  type RecoveryAdvice,
  restoredClusterAdvice,
  silentReplicasAdvice,
} from './recovery-advice.ts';

export interface LifecycleReportsOptions {
  readonly configMap: Pick<MembershipConfigMap, 'name'>;
  readonly settings: Pick<
    RaftSettings,
    'id' | 'electionTimeoutMs' | 'maxVoters' | 'peers' | 'dataDir' | 'clusterName' | 'namespace' | 'set'
  >;
  readonly recoveryAdvice: RecoveryAdvice;
  /** Whether the replicas serve `k8sop-raft restore` and `recover --keep-state`. @default false */
  readonly canRestore?: boolean;
  readonly clock: Clock;
  /** Receives what the node waits for, as a sentence. Each call replaces the last. */
  readonly doing: (text: string) => void;
  readonly log: (
    level: 'info' | 'warn' | 'error',
    message: string,
    fields: Readonly<Record<string, string | number>>,
  ) => void;
}

type Responses = ReadonlyMap<NodeId, SelfDescription>;

export class LifecycleReports {
  readonly #options: LifecycleReportsOptions;
  readonly #limiter: ReportLimiter;
  readonly #ownQuarantine: () => string | undefined;

  /** @param ownQuarantine Returns the folder in which this replica has quarantined a state. */
  constructor(options: LifecycleReportsOptions, ownQuarantine: () => string | undefined) {
    this.#options = options;
    this.#limiter = new ReportLimiter(options.clock);
    this.#ownQuarantine = ownQuarantine;
  }

  /** The node has a leader, so the next wait is a new one. */
  endStates(): void {
    this.#limiter.endStates();
  }

  unreadableAtStart(error: unknown, retryMs: number): void {
    const { settings, doing, log } = this.#options;
    const failure = describeFailure(error, settings);
    doing(waitingAfter(failure));
    log('warn', 'raft: waiting for the membership ConfigMap', { ...failure, retryMs });
  }

  failedCheck(error: unknown): void {
    const failure = describeFailure(error, this.#options.settings);
    this.#options.doing(waitingAfter(failure));
    this.#report('warn', 'raft: cannot find the cluster; retrying', failure);
  }

  memberWithoutConfigMap(): void {
    const { configMap, doing } = this.#options;
    doing(`the membership ConfigMap ${configMap.name} is missing`);
    this.#report('warn', 'raft: the membership ConfigMap is missing', {
      configMap: configMap.name,
      remedy: missingConfigMapAdvice,
    });
  }

  joiningWithoutConfigMap(members: string): void {
    const { configMap, doing } = this.#options;
    doing(`asking ${members} to admit this node`);
    this.#report('warn', 'raft: the membership ConfigMap is missing', { configMap: configMap.name, members });
  }

  notAdmitted(contact: NodeId, reason: string): void {
    this.#options.doing(`${contact - 1} rejected the join request: ${reason}`);
    this.#warnIfLasting('raft: not admitted', { by: contact - 1, reason });
  }

  waitingToBootstrap(why: string): void {
    this.#options.doing(this.#noConfigMapYet(why));
    this.#report('info', 'raft: waiting for the other replicas before bootstrap', {
      why,
      remedy: 'if this lasts, start the silent replicas, and check the network',
    });
  }

  possibleEarlierCluster(why: string): void {
    const { settings, doing, recoveryAdvice } = this.#options;
    const command = discardCommand(settings);
    doing(`${this.#noConfigMapYet(why)}: start them, or ${recoveryAdvice(`run ${command}`)}`);
    const message = `raft: cannot rule out an earlier cluster; start the silent replicas, or ${recoveryAdvice('run the command')}`;
    this.#report('warn', message, { why, command });
  }

  /** An empty replica finds no leader, and nothing is proven while these are silent. It is not a warning, because pods start in turn. */
  silentReplicas(silent: readonly NodeId[], responses: Responses): void {
    if (silent.length === 0 || this.#isLedElsewhere(responses)) return;
    const message = 'raft: waiting for the silent replicas';
    const fields = { silent: ordinalsOf(silent.map((id) => ({ id }))), remedy: silentReplicasAdvice };
    this.#limiter.ifLasting(message, () => this.#report('info', message, fields));
  }

  incompleteReinstall(silent: readonly NodeId[], responses: Responses): void {
    this.#options.doing(
      `reinstalled with empty volumes; no response from ${ordinalsOf(silent.map((id) => ({ id })))} yet`,
    );
    this.silentReplicas(silent, responses);
  }

  lostMajority(why: string, record: MembershipRecord, responses: Responses): void {
    const { settings, doing, recoveryAdvice, canRestore = false } = this.#options;
    const survivor = survivorsOf(record, responses)[0]?.id;
    const { command, wayOut } = lostMajorityWayOut(settings, { recoveryAdvice, canRestore, survivor });
    const remedy = quarantineHolders(responses).length === 0 ? undefined : this.#quarantineAdvice(responses);
    const first = remedy === undefined ? '' : `${remedy}. Otherwise `;
    doing(`the majority is lost (${why}): ${first}${wayOut(`run ${command}`)}`);
    this.#report('warn', `raft: the majority is lost; ${wayOut('run the command')}`, {
      why,
      ...(remedy === undefined ? {} : { remedy }),
      command,
    });
  }

  quarantinedCluster(reason: string, responses: Responses): void {
    const { settings, doing } = this.#options;
    const why = this.#noConfigMapYet(reason);
    const command = discardCommand(settings);
    const remedy = this.#quarantineAdvice(responses);
    doing(`${why}: ${remedy}. Only if there is no state to keep, run ${command}`);
    this.#report(
      'warn',
      'raft: an earlier cluster is quarantined; back it up, and restore the backup. Only if there is no state to keep, run the command',
      { why, remedy, command },
    );
  }

  /**
   * Some copies of the volumes were intact, and the others are quarantined. If the intact ones are a minority, no leader will recreate the
   * ConfigMap, and no empty node bootstraps while they respond.
   */
  leaderlessRemainder(cluster: ClusterName, responses: Responses): void {
    if (quarantineHolders(responses).length === 0) {
      this.#intactRemainder(cluster, responses);
      return;
    }
    this.#warnIfLasting(
      'raft: an earlier cluster is partly quarantined, and has neither a leader nor a membership ConfigMap',
      { remedy: `start any silent replica. If no leader is elected: ${this.#quarantineAdvice(responses)}` },
    );
  }

  /** No advice while a peer hears a leader: only this node is cut off then, and the advice would destroy a working cluster. */
  #intactRemainder(cluster: ClusterName, responses: Responses): void {
    const { settings, recoveryAdvice, canRestore = false } = this.#options;
    if (this.#isLedElsewhere(responses)) return;
    const survivor = survivorsOf(cluster, responses)[0]?.id;
    this.#warnIfLasting('raft: an earlier cluster has neither a leader nor a membership ConfigMap', {
      remedy: intactRemainderAdvice(settings, { recoveryAdvice, canRestore, survivor }),
    });
  }

  #quarantineAdvice(responses: Responses): string {
    const members = [...responses.values()].filter(({ clusterId }) => clusterId !== '');
    return quarantineAdvice(this.#options.settings, {
      container: this.#options.canRestore ? 'operator' : undefined, // a service names its own container
      holders: ordinalsOf(quarantineHolders(responses)),
      intact: members.length === 0 ? undefined : ordinalsOf(members),
      ownFolder: this.#ownQuarantine(),
    });
  }

  otherCluster(clusterIds: { readonly storage: string; readonly configMap: string }): void {
    this.#options.doing(
      `the membership ConfigMap names cluster ${clusterIds.configMap}, and this storage belongs to ${clusterIds.storage}`,
    );
    if (isRestoredCluster(clusterIds.storage)) {
      this.#report('warn', 'raft: the membership ConfigMap names another cluster', {
        ...clusterIds,
        remedy: restoredClusterAdvice,
      });
    } else {
      this.#report(
        'warn',
        'raft: the storage belongs to another cluster; give this node an empty data directory',
        clusterIds,
      );
    }
  }

  noLeader(record: MembershipRecord, { configuration, generation }: MemberState, responses: Responses): void {
    const { settings, doing, recoveryAdvice, canRestore = false } = this.#options;
    const missing =
      missingVoters(configuration, responses) ?? missingVoters({ voters: record.voters, outgoing: [] }, responses);
    const why = missing ?? `no leader of generation ${generation} responds`;
    const advice =
      missing === undefined || this.#isLedElsewhere(responses)
        ? {}
        : { remedy: missingVotersAdvice(settings, record, { recoveryAdvice, canRestore }) };
    doing(why);
    this.#warnIfLasting('raft: no leader', { why, ...advice });
  }

  #isLedElsewhere(responses: Responses): boolean {
    return [...responses.values()].some((response) => hearsLeader(response, electionGraceMs(this.#options.settings)));
  }

  #noConfigMapYet(why: string): string {
    return `there is no membership ConfigMap ${this.#options.configMap.name} yet; ${why}`;
  }

  /** For a state that a healthy start passes through. */
  #warnIfLasting(message: string, fields: Readonly<Record<string, string | number>>): void {
    this.#limiter.ifLasting(message, () => this.#report('warn', message, fields));
  }

  /** Logs the same line at most once a minute, whatever numbers it names; another reason is another line. */
  #report(level: 'info' | 'warn', message: string, fields: Readonly<Record<string, string | number>>): void {
    const line = `${message} ${JSON.stringify(fields)}`.replaceAll(/\d+/g, '#');
    this.#limiter.oncePerMinute(line, () => this.#options.log(level, message, fields));
  }
}

/** A failed request for the membership ConfigMap, as fields of a log line. */
type Failure = { readonly error: string; readonly remedy?: string };

function describeFailure(error: unknown, settings: LifecycleReportsOptions['settings']): Failure {
  const advice = forbiddenVerb(error) === undefined ? {} : { remedy: rbacAdvice(settings) };
  return { error: redactedMessageOf(error), ...advice };
}

function waitingAfter({ error, remedy }: Failure): string {
  return `waiting for the membership ConfigMap: ${error}${remedy === undefined ? '' : `; ${remedy}`}`;
}
