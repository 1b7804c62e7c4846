/** The invariants of the generated programs, checked with live reads and the responses to writes. Shares no code with the runtime. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject, ListOptions, StoredCondition } from '@k8sop/runtime';
import { isSameRead, missingEffect } from './effects.ts';
import { foreignStamp } from './kinds.ts';
import type { Target } from './program-run.ts';
import type { User } from './user.ts';

export type Invariant =
  | 'on-delete' // every deleted object goes, after a successful .onDelete()
  | 'visible' // no live object stays hidden from a cache
  | 'reconciled' // the last reconcile saw the last spec, and no write fails permanently unless a plain one does
  | 'effect' // a write that returned has its effect, also if it was skipped
  | 'successor' // a write to an object that was read never reaches another of the same name
  | 'spares' // Operator.for() deletes an object that is not a child only with { owned: false }
  | 'reads' // at rest, a read returns what a live read returns
  | 'triggers' // at rest, no watched change is left to handle
  | 'quiet-at-rest' // at rest, no watched kind is written, and no write triggers its own reconcile
  | 'fight' // two writers that set a field to different values are slowed down and logged
  | 'reports' // the report of a reconcile lists exactly the writes that changed something
  | 'warnings'; // a Warning event is recorded

export interface Violation {
  readonly invariant: Invariant;
  readonly detail: string;
}

const idOf = ({ kind, metadata }: KubeObject): string => `${kind} ${metadata.name}`;

const dataOf = (object: object | undefined): object => Object(object).data ?? {};

export class Invariants {
  readonly violations: Violation[] = [];
  /** While nothing changes, each read and write is compared with a live read. */
  isAuditing = false;
  readonly #user: User;
  /** By UID: how the last handler ended. */
  readonly #outcomes = new Map<string | undefined, { readonly team: KubeObject; readonly error: Error | undefined }>();
  readonly #cleanedUp = new Set<string | undefined>();
  readonly #warned = new Set<string | undefined>();

  constructor(user: User) {
    this.#user = user;
  }

  expect(holds: boolean, invariant: Invariant, detail: string): void {
    if (!holds) this.violations.push({ invariant, detail });
  }

  /** Receives the response to each write of the operator. `isAlwaysSent`: the manual allows it at rest. */
  responded(request: string, object: KubeObject | undefined, isAlwaysSent: boolean): void {
    const stamp = object && foreignStamp(object);
    this.expect(stamp === undefined, 'successor', `${request} wrote ${stamp} into the object ${object?.metadata.uid}`);
    this.expect(!this.isAuditing || isAlwaysSent, 'quiet-at-rest', `at rest it sends ${request}`);
  }

  async wrote(target: Target, wanted: object | undefined, returned?: KubeObject): Promise<void> {
    const check = (object: KubeObject | undefined, where: string): void => {
      const missing = missingEffect(wanted, object && withConditionsByType(object));
      this.expect(missing === undefined, 'effect', `${where} ${target.kind} ${target.name}: ${missing}`);
    };
    if (returned !== undefined) check(returned, 'the returned');
    if (!this.isAuditing) return;
    const live = await this.#user.get(target);
    // A namesake that a user has created is not a child.
    const isLeft = live !== undefined && (target.name === 'stray' || live.metadata.ownerReferences !== undefined);
    this.expect(wanted !== undefined || !isLeft, 'effect', `${target.kind} ${target.name} was not deleted`);
    check(live, 'the stored');
    const isSameData = returned === undefined || isDeepStrictEqual(dataOf(returned), dataOf(live));
    this.expect(isSameData, 'reads', `a write returns other data than ${target.kind} ${target.name} has`);
  }

  async read(
    team: KubeObject,
    target: Target,
    query: ListOptions | undefined,
    found: readonly KubeObject[],
  ): Promise<void> {
    if (!this.isAuditing) return;
    const all =
      query === undefined ? [(await this.#user.get(target)) ?? []].flat() : await this.#user.list(target.kind, query);
    const live = all.filter(
      ({ metadata: { labels, ownerReferences } }) =>
        (query?.index === undefined || labels?.['colour'] === query.index.value) &&
        (query?.owned !== true || ownerReferences?.[0]?.uid === team.metadata.uid),
    );
    const detail = `${JSON.stringify(query ?? 'get')} returns [${found.map(idOf).join()}], live [${live.map(idOf).join()}]`;
    this.expect(isSameRead(found, live), 'reads', detail);
  }

  warned({ metadata }: KubeObject): void {
    this.#warned.add(metadata.uid);
  }

  ended(team: KubeObject, error: Error | undefined): void {
    const { uid, deletionTimestamp } = team.metadata;
    this.#outcomes.set(uid, { team, error });
    if (deletionTimestamp !== undefined && error === undefined) this.#cleanedUp.add(uid);
  }

  /** `cached`: the Teams in the operator's cache. */
  async checkAtRest(teams: readonly KubeObject[], cached: readonly KubeObject[]): Promise<void> {
    for (const team of teams) {
      const { uid, generation, deletionTimestamp, annotations } = team.metadata;
      const { team: seen, error } = this.#outcomes.get(uid) ?? {};
      this.expect(deletionTimestamp === undefined, 'on-delete', `${idOf(team)} stays Terminating: ${error?.message}`);
      const isCached = cached.some(({ metadata }) => metadata.uid === uid);
      this.expect(isCached, 'visible', `${idOf(team)} is not in the cache`);
      if (annotations?.['k8sop.dev/paused'] !== undefined) continue;
      this.expect(error === undefined, 'reconciled', `${idOf(team)} keeps failing: ${error?.message}`);
      this.expect(
        seen?.metadata.generation === generation,
        'reconciled',
        `generation ${generation} of ${idOf(team)} was not seen`,
      );
    }
    for (const uid of this.#user.finalizing)
      this.expect(this.#cleanedUp.has(uid), 'on-delete', `.onDelete() has not succeeded for the Team ${uid}`);
  }

  /** After an audit, in which every Team that is not paused was reconciled without a fault. */
  async checkWarnings(): Promise<void> {
    const warnings = this.#warned.size === 0 ? [] : await this.#user.warnings();
    for (const uid of this.#warned) {
      const isRecorded = warnings.some(({ reason, regarding }) => reason === 'Noticed' && regarding.uid === uid);
      this.expect(isRecorded, 'warnings', `the Team ${uid} has no Warning event`);
    }
  }

  beginAudit(): void {
    this.#warned.clear();
    this.isAuditing = true;
  }
}

function withConditionsByType(object: KubeObject & { readonly status?: { conditions?: StoredCondition[] } }): object {
  const byType = Object.fromEntries((object.status?.conditions ?? []).map((condition) => [condition.type, condition]));
  return { ...object, status: { ...object.status, byType } };
}
