/**
 * The core of a plan: loads a snapshot into an embedded API server, installs the new version there, runs it until the horizon, and
 * reports what changed. It performs no I/O except on loopback.
 */
import { groupOf, isCrd, isCustom } from '@k8sop/builders/internal';
import { type DeployedSpec, partsOf, reconciles } from '@k8sop/operator-core';
import type { DeployOptions } from '@k8sop/operator-core/manifests';
import { type KubeObject, type Logger, type ResourceKind } from '@k8sop/runtime';
import { currentReconcile, noMetrics, silentLogger } from '@k8sop/runtime/internal';
import { ManualClock } from '@k8sop/runtime/internal/testing';
import { hasWebhooks } from '@k8sop/webhooks';
import type { LocalWebhooks } from '@k8sop/webhooks/server';
import { ruleWebhooks } from '@k8sop/webhooks/tools';
import { AdmissionGates } from '../findings/admission-gates.ts';
import { type DraftFinding, maskedFinding, uncertain } from '../findings/draft-finding.ts';
import { Harmless } from '../findings/harmless.ts';
import { InputGaps } from '../findings/input-gaps.ts';
import { installationFindings, ownConfigurations } from '../findings/installation-findings.ts';
import { newerFieldTest, ownedNewerFields, writtenNewerFields } from '../findings/newer-fields.ts';
import { nextEditFindings } from '../findings/next-edits.ts';
import { objectFinding } from '../findings/object-findings.ts';
import { predecessorFindings } from '../findings/predecessor-findings.ts';
import { reconcileFindings } from '../findings/reconcile-findings.ts';
import { SecretMask } from '../findings/secret-mask.ts';
import { type ChangedObject, writeFindings } from '../findings/write-findings.ts';
import { groupKind, objectId } from '../identity.ts';
import {
  inventoryNeeds,
  type NeededKind,
  type OperatorNeeds,
  operatorNeeds,
  type PlannedOperator,
} from '../input/operator-needs.ts';
import type { DryRun } from '../input/server-dry-run.ts';
import { lacksSecretData, omittedValue, type Snapshot } from '../input/snapshot.ts';
import { type Finding, note, type Plan, planOf, pluralOf } from '../plan.ts';
import { ChangeLog } from '../observation/change-log.ts';
import { ClusterCopy } from './cluster-copy.ts';
import { asOnOlderCluster } from './older-cluster.ts';
import { reportingClient, reportingReads } from '../observation/observed-access.ts';
import { OwnVersions } from '../observation/own-versions.ts';
import { type OperatorRunOptions, runPlanned } from './planned-operator.ts';
import { PlanningReads } from './planning-reads.ts';
import { ReconcileMonitor } from '../observation/reconcile-monitor.ts';
import { Rollouts } from './rollouts.ts';
import { inRealTime, runToHorizon } from './simulated-time.ts';
import { UncopiedKinds } from './uncopied-kinds.ts';
import { scopeId, Unknowns } from '../observation/unknowns.ts';

const maxHungAfterMs = 10_000;
const reconcilesPerObject = 50;
/** Two plans with one `startMs` begin to reconcile at a multiple of this, however long their caches took to sync. */
const startGridMs = 10_000;

export interface SimulateOptions {
  readonly horizonMs: number;
  /** The simulated time at the start, for two plans that are compared. @default now */
  readonly startMs?: number | undefined;
  /** The project's additions to the allow-list. */
  readonly harmless?: readonly string[] | undefined;
  /** Sends the predicted writes to the real cluster. */
  readonly dryRun?: DryRun | undefined;
  /** The name and namespace of the installation. */
  readonly deploy?: DeployOptions;
  /** The end of each printed command, such as ` --context prod`. */
  readonly clusterFlags?: string;
  /** What is known before the simulation, such as an unresolved environment variable. */
  readonly findings?: readonly Finding[];
  /** Pass one to add blocked calls to it. */
  readonly unknowns?: Unknowns;
  /** Pass one to mask logs with it. It receives all Secrets, including those that the operator writes. */
  readonly mask?: SecretMask;
  readonly logger?: Logger;
  readonly onProgress?: (progress: { readonly reconciles: number; readonly elapsedMs: number }) => void;
}

/** Runs an operator on a copy of `snapshot`, and returns what it has changed. Only for k8sop's own packages. */
export async function simulate(operator: PlannedOperator, snapshot: Snapshot, options: SimulateOptions): Promise<Plan> {
  const needs = await operatorNeeds(operator, options.deploy);
  const { workload } = needs;
  const kinds = [...needs.kinds, ...inventoryNeeds(needs, snapshot.objects)];
  const { objects: manifests } = await operator.manifests(options.deploy);
  const specs = partsOf(operator).controllers.map(({ spec }) => spec);
  return new Simulation({ operator, specs, snapshot, kinds, manifests, workload }, options).run();
}

interface Subject {
  readonly operator: PlannedOperator;
  readonly workload: OperatorNeeds['workload'];
  readonly specs: readonly DeployedSpec[];
  readonly snapshot: Snapshot;
  readonly kinds: readonly NeededKind[];
  readonly manifests: readonly KubeObject[];
}

interface OperatorStart extends Pick<OperatorRunOptions, 'webhooks' | 'onSynced' | 'signal'> {
  readonly copy: ClusterCopy;
}

class Simulation {
  readonly #subject: Subject;
  readonly #options: SimulateOptions;
  readonly #clock: ManualClock;
  readonly #changes: ChangeLog;
  readonly #rollouts: Rollouts;
  readonly #harmless: Harmless;
  readonly #unknowns: Unknowns;
  readonly #planningReads = new PlanningReads();
  readonly #mask: SecretMask;
  readonly #monitor: ReconcileMonitor;
  readonly #gaps: InputGaps;
  readonly #versions: OwnVersions;
  /** IDs of the Secrets whose data the snapshot omits. */
  readonly #omitted: ReadonlySet<string>;
  #isRecording = false;
  #elapsedMs = 0;

  constructor(subject: Subject, options: SimulateOptions) {
    const { snapshot, kinds, specs } = subject;
    this.#subject = subject;
    this.#options = options;
    this.#clock = new ManualClock(options.startMs ?? Date.now());
    this.#changes = new ChangeLog({ keepsRequests: options.dryRun !== undefined });
    this.#rollouts = new Rollouts(this.#clock);
    this.#harmless = new Harmless({
      entries: options.harmless ?? [],
      finalizers: specs.flatMap(({ finalizer, earlier }) => [finalizer ?? [], earlier?.finalizers ?? []].flat()),
      ownKinds: kinds.filter((kind) => kind.primary && isCustom(kind)).map(groupKind),
    });
    this.#unknowns = options.unknowns ?? new Unknowns();
    this.#mask = options.mask ?? new SecretMask();
    this.#monitor = new ReconcileMonitor(this.#unknowns);
    this.#gaps = new InputGaps(snapshot, kinds);
    this.#versions = new OwnVersions(subject.specs);
    this.#omitted = new Set(snapshot.objects.filter(lacksSecretData).map(objectId));
    for (const object of snapshot.objects) this.#mask.addObject(object);
  }

  async run(): Promise<Plan> {
    const { snapshot, specs, kinds, manifests } = this.#subject;
    const { horizonMs, findings: known = [], clusterFlags = '' } = this.#options;
    const stop = new AbortController();
    await using webhooks = await this.#serveWebhooks();
    await using copy = await ClusterCopy.start({
      objects: snapshot.objects,
      kinds,
      gaps: this.#gaps,
      manifests,
      webhooks: webhooks?.manifests ?? [],
      versions: this.#versions,
      harmless: this.#harmless,
      clock: this.#clock,
      signal: stop.signal,
      onChange: (before, after) => this.#commit(before, after),
    });
    const ofCrds = await copy.install();
    const synced = Promise.withResolvers<void>();
    const running = this.#runOperator({ copy, webhooks, onSynced: synced.resolve, signal: stop.signal });
    // A manager that fails must end every wait.
    running.catch((error: unknown) => stop.abort(error));
    try {
      await inRealTime(this.#clock, Promise.race([synced.promise, running]));
      const endedEarly = await this.#runToHorizon(copy, stop.signal);
      this.#isRecording = false;
      const changed = this.#changedObjects();
      const { records } = this.#monitor;
      const drafts = [
        ...known,
        ...this.#gaps.findings,
        ...ownedNewerFields(snapshot.objects, specs),
        ...ofCrds,
        ...installationFindings({ ...this.#subject, clusterFlags }, this.#harmless),
        ...predecessorFindings(snapshot.objects, manifests, specs, {
          ownName: this.#subject.workload.name,
          clusterFlags,
        }),
        ...(await this.#nextEdits(copy, stop.signal)),
        ...reconcileFindings({
          specs: specs.filter(reconciles),
          objects: snapshot.objects,
          records,
          unknowns: this.#unknowns,
        }),
        ...(await this.#writeFindings(changed, ofCrds)),
        ...(endedEarly === undefined ? [] : [note('unknown', `the plan ended early: ${endedEarly}`)]),
      ];
      const facts = { source: snapshot.source, read: countObjects(snapshot.objects, kinds), horizonMs };
      const masked = drafts.map((draft) => maskedFinding(draft, this.#mask));
      const partlySimulated = this.#planningReads.objectCount;
      return { ...planOf(facts, masked), ...(partlySimulated > 0 && { partlySimulated }) };
    } finally {
      this.#isRecording = false;
      stop.abort(new Error('the plan has ended'));
      this.#monitor.abandonAll('the plan has ended');
      await inRealTime(this.#clock, running);
    }
  }

  #commit(before: KubeObject | undefined, after: KubeObject | undefined): void {
    if (!this.#isRecording) return;
    this.#changes.commit(before, after);
    this.#rollouts.commit(before, after);
    if (after !== undefined) this.#mask.addObject(after);
  }

  async #serveWebhooks(): Promise<LocalWebhooks | undefined> {
    const { specs, workload } = this.#subject;
    if (!hasWebhooks(specs)) return undefined;
    const { serveWebhooksLocally } = await import('@k8sop/webhooks/server');
    const inc = (): void => {
      this.#monitor.webhookCalls++;
      this.#reportProgress();
    };
    const metrics = { ...noMetrics, counter: () => ({ inc }) };
    return serveWebhooksLocally(specs, {
      logger: this.#options.logger ?? silentLogger,
      metrics,
      namespace: workload.namespace,
    });
  }

  #runOperator({ copy, webhooks, onSynced, signal }: OperatorStart): Promise<void> {
    const { snapshot } = this.#subject;
    const isNewer = newerFieldTest(snapshot);
    const Client = reportingClient(
      (write) => {
        this.#monitor.noteWrite();
        const isUncertain = currentReconcile() !== undefined && this.#unknowns.has(scopeId(currentReconcile()));
        this.#changes.write(write, isUncertain);
      },
      (object, { details }) => this.#changes.rejections.set(objectId(object), details.causes ?? []),
      (request) => {
        for (const reason of writtenNewerFields(request, isNewer)) this.#unknowns.add(reason);
      },
      (reason) => this.#unknowns.add(reason),
    );
    const lacksData = this.#gaps.hasUnread || this.#omitted.size > 0;
    const uncopied = new UncopiedKinds(this.#subject.specs, this.#subject.kinds, this.#unknowns);
    const run = (): Promise<void> =>
      runPlanned(this.#subject.operator, {
        clock: this.#clock,
        logger: this.#options.logger ?? silentLogger,
        connection: { auth: copy.operatorAuth, Client: uncopied.observeClient(asOnOlderCluster(Client, snapshot)) },
        observed: (handler) => {
          const reporting = lacksData ? reportingReads(handler, (...read) => this.#noteRead(...read)) : handler;
          return this.#planningReads.observeHandler(this.#monitor.guard(uncopied.observeHandler(reporting)));
        },
        webhooks,
        onSynced: () => {
          const { startMs } = this.#options;
          if (startMs !== undefined)
            this.#clock.advance(startGridMs - ((this.#clock.wallMs() - startMs) % startGridMs));
          this.#isRecording = true;
          onSynced();
        },
        signal,
      });
    return this.#monitor.observe(run, () => this.#reportProgress());
  }

  #noteRead(kind: ResourceKind, objects: readonly KubeObject[]): void {
    if (this.#gaps.isUnread(kind)) this.#unknowns.add(`reads ${pluralOf(kind.kind)}, which were not copied`);
    if (objects.some((object) => this.#omitted.has(objectId(object)))) {
      this.#unknowns.add('reads a Secret whose data the snapshot omits');
    }
  }

  #runToHorizon(copy: ClusterCopy, signal: AbortSignal): Promise<string | undefined> {
    const { specs, snapshot } = this.#subject;
    return runToHorizon({
      clock: this.#clock,
      monitor: this.#monitor,
      changes: this.#changes,
      horizonMs: this.#options.horizonMs,
      hungAfterMs: Math.min(maxHungAfterMs, Math.max(...specs.map(({ timeoutMs }) => timeoutMs))),
      maxReconciles: reconcilesPerObject * (snapshot.objects.length + 20) * specs.length,
      onStep: async (elapsedMs) => {
        this.#elapsedMs = elapsedMs;
        this.#reportProgress();
        await this.#rollouts.finishDue(copy.admin, signal);
      },
      signal,
    });
  }

  #reportProgress(): void {
    this.#options.onProgress?.({ reconciles: this.#monitor.total, elapsedMs: this.#elapsedMs });
  }

  #changedObjects(): readonly ChangedObject[] {
    return [...this.#changes.histories].flatMap(([id, recorded]) => {
      const written = this.#changes.written.get(id);
      const before = recorded.before && this.#versions.convert(recorded.before);
      let last = this.#versions.convert(recorded.last);
      // The status of an object that cannot be predicted may only report the blocked call, as the Degraded condition does.
      if (before !== undefined && this.#isUnpredictable(last))
        last = Object.assign({}, last, { status: Object(before).status });
      const between = recorded.between.map((state) => this.#versions.convert(state));
      const history = { ...recorded, before, between, last };
      const finding = objectFinding(history, written, this.#changes.rejections.get(id));
      if (finding === undefined) return [];
      const lacksData = this.#gaps.isUnread(last) || this.#omitted.has(id) || hasPlaceholder(finding);
      return [{ history, written, finding, isUncertain: lacksData || written?.isUncertain === true }];
    });
  }

  #isUnpredictable(object: KubeObject): boolean {
    const key = [object.metadata.namespace, object.metadata.name].filter(Boolean).join('/');
    return this.#subject.specs.some(
      ({ name, kind }) =>
        groupKind(kind) === groupKind(object) && this.#unknowns.has(scopeId({ controller: name, key })),
    );
  }

  async #nextEdits(copy: ClusterCopy, signal: AbortSignal): Promise<readonly DraftFinding[]> {
    const { specs, snapshot } = this.#subject;
    const validated = [
      ...specs.filter(({ validators }) => validators !== undefined),
      ...specs.flatMap(ruleWebhooks).filter(({ type, on }) => type === 'validate' && on.includes('UPDATE')),
    ].map(({ kind }) => kind);
    const findings: Finding[] = [];
    for (const kind of new Map(validated.map((one) => [groupKind(one), one])).values()) {
      const objects = snapshot.objects.filter((object) => groupKind(object) === groupKind(kind));
      for (const finding of await nextEditFindings(copy.admin, kind, objects, signal)) findings.push(finding);
    }
    // A blocked call may be the only cause.
    return findings.map((one) => (this.#unknowns.has('') && one.action !== 'unknown' ? uncertain(one) : one));
  }

  async #writeFindings(changed: readonly ChangedObject[], ofCrds: readonly DraftFinding[]): Promise<DraftFinding[]> {
    const { snapshot, kinds, workload } = this.#subject;
    const { dryRun } = this.#options;
    const installed = new Set(snapshot.objects.filter(isCrd).map(({ metadata }) => metadata.name));
    const upgraded = new Set(ofCrds.flatMap(({ subject }) => (subject && isCrd(subject) ? [subject.name] : [])));
    const obstacleTo = (object: KubeObject): string | undefined => {
      if (!isCustom(object)) return undefined;
      const crd = `${kinds.find((kind) => groupKind(kind) === groupKind(object))?.plural}.${groupOf(object.apiVersion)}`;
      if (upgraded.has(crd)) return 'it depends on the new CRD';
      return installed.has(crd) ? undefined : 'its kind may belong to an aggregated API, which can ignore dryRun';
    };
    const findings = await writeFindings(changed, {
      harmless: this.#harmless,
      gates: new AdmissionGates(snapshot, workload.name),
      dryRun:
        dryRun &&
        (async (requests) => {
          const results = await dryRun(requests);
          for (const result of results) if ('object' in result && result.object) this.#mask.addObject(result.object);
          return results;
        }),
      obstacleTo,
      ownWebhooks: ownConfigurations(snapshot.objects, workload.name).flatMap(({ webhooks = [] }) =>
        webhooks.map(({ name }) => name),
      ),
    });
    const readsPods = this.#rollouts.hasChangedPods && kinds.some((kind) => groupKind(kind) === 'Pod');
    return [
      ...findings,
      ...(readsPods ? [note('unknown', 'how the operator reacts to new Pods; they are not simulated')] : []),
    ];
  }
}

/** An environment variable from an omitted Secret has reached the object. */
function hasPlaceholder({ fields }: DraftFinding): boolean {
  const text = JSON.stringify(fields.map(({ after }) => after));
  return text.includes(omittedValue) || text.includes(Buffer.from(omittedValue).toString('base64'));
}

function countObjects(objects: readonly KubeObject[], kinds: readonly NeededKind[]): Plan['read'] {
  const byKind = Map.groupBy(objects, groupKind);
  const objectsOf = (kind: NeededKind): readonly KubeObject[] => byKind.get(groupKind(kind)) ?? [];
  const primaries = kinds.filter(({ primary }) => primary);
  const owners = new Set(primaries.flatMap(objectsOf).map(({ metadata }) => metadata.uid));
  const rest = kinds.filter(({ primary }) => !primary).flatMap(objectsOf);
  const children = rest.filter(({ metadata }) => metadata.ownerReferences?.some(({ uid }) => owners.has(uid))).length;
  return {
    primaries: Object.fromEntries(primaries.map((kind) => [kind.kind, objectsOf(kind).length])),
    children,
    others: rest.length - children,
  };
}
