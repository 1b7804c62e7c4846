/**
 * The client of controllers, and the only place that records what a write has done. Requests, responses and errors pass unchanged.
 *
 * Each write takes one path: capture the earlier state, send, update the caches, and pass one record to `OwnWrites` and to the report. A dry
 * run is not recorded. The caches get only states that their watches will deliver.
 */
import type { JsonPatchOperation, KubeClient, MutationOptions } from '../client/kube-client.ts';
import { valueAt } from '../object/json-pointer.ts';
import { asJson, type KubeObject } from '../object/kube-object.ts';
import { keyOf } from '../object/object-key.ts';
import { isComparableVersion } from '../object/resource-version.ts';
import type { WriteOptions } from './object-writer.ts';
import { isOwnApply, isOwnJsonPatch, isOwnMergePatch, jsonPatchPaths, mergePatchPaths } from './own-change.ts';
import type { OwnWrites, WriteProof } from './own-writes.ts';
import type { WriteCaches } from './write-caches.ts';
import type { Outcome, Update, WriteRecord, WriteReport } from './write-record.ts';

export interface RecordingPorts {
  readonly client: KubeClient;
  readonly caches: WriteCaches;
  readonly ownWrites: OwnWrites;
  /** The report of the reconcile that the caller runs in. */
  readonly currentReport: () => WriteReport | undefined;
}

type Writer = Pick<WriteOptions, 'controller' | 'runOf'>;

interface Write<Result> extends Pick<WriteRecord, 'kind' | 'key' | 'options'> {
  /** Whether it is an apply or a patch. */
  readonly isUpdate: boolean;
  send(): Promise<Result>;
  outcomeOf(result: Result): Outcome;
}

/** Its members are bound, so that a handler may destructure `ctx.client`. */
export class RecordingClient implements KubeClient {
  readonly #ports: RecordingPorts;
  readonly #writer: Writer | undefined;

  /** Without a `writer` this is `ctx.client`: its writes trigger reconciles like anyone else's, and its caller may edit their results. */
  constructor(ports: RecordingPorts, writer?: Writer) {
    this.#ports = ports;
    this.#writer = writer;
  }

  /** A client whose applies and patches do not trigger the reconcile of `writer`. Its results share parts with the caches. */
  for(writer: Writer): RecordingClient {
    return new RecordingClient(this.#ports, writer);
  }

  readonly get: KubeClient['get'] = async (kind, key, options) => {
    const object = await this.#ports.client.get(kind, key, options);
    if (object !== undefined) this.#ports.currentReport()?.see(object, options);
    return object;
  };

  readonly listPage: KubeClient['listPage'] = async (kind, options) => {
    const page = await this.#ports.client.listPage(kind, options);
    // A list may be long, and only its terminating objects decide what a later write is called.
    for (const object of page.items)
      if (object.metadata?.deletionTimestamp !== undefined) this.#ports.currentReport()?.see(object, options);
    return page;
  };

  readonly create: KubeClient['create'] = async (kind, object, options) => {
    const send = () => this.#ports.client.create(kind, object, options);
    if (isDryRunEviction(object, options)) return send();
    const write = { kind, key: keyOf(object), options, isUpdate: false, send };
    return this.#write({ ...write, outcomeOf: (result) => ({ type: 'created', result }) });
  };

  readonly apply: KubeClient['apply'] = (kind, desired, options) =>
    this.#write({
      kind,
      key: keyOf(desired),
      options,
      isUpdate: true,
      send: () => this.#ports.client.apply(kind, desired, options),
      outcomeOf: (result) =>
        updated(result, desired.metadata.resourceVersion, (before) =>
          isOwnApply<KubeObject>({ ...options, desired, before, after: result.object }),
        ),
    });

  readonly jsonPatch: KubeClient['jsonPatch'] = (kind, key, operations, options) =>
    this.#write({
      kind,
      key,
      options,
      isUpdate: true,
      send: () => this.#ports.client.jsonPatch(kind, key, operations, options),
      outcomeOf: (result) => ({
        ...updated(result, lockOf(operations), (before) => isOwnJsonPatch(before, result.object, operations)),
        paths: () => jsonPatchPaths(operations),
      }),
    });

  readonly mergePatch: KubeClient['mergePatch'] = (kind, key, patch: Partial<KubeObject>, options) =>
    this.#write({
      kind,
      key,
      options,
      isUpdate: true,
      send: () => this.#ports.client.mergePatch(kind, key, patch, options),
      outcomeOf: (result) => ({
        ...updated(result, patch.metadata?.resourceVersion || undefined, (before) =>
          isOwnMergePatch(before, result.object, patch),
        ),
        paths: () => mergePatchPaths(patch),
      }),
    });

  readonly delete: KubeClient['delete'] = (kind, key, options) =>
    this.#write({
      kind,
      key,
      options,
      isUpdate: false,
      send: () => this.#ports.client.delete(kind, key, options),
      outcomeOf: (result) => ({ type: 'deleted', result }),
    });

  readonly watch: KubeClient['watch'] = (...call) => this.#ports.client.watch(...call);
  readonly kubeconfig: KubeClient['kubeconfig'] = (...call) => this.#ports.client.kubeconfig(...call);
  readonly serves: KubeClient['serves'] = (...call) => this.#ports.client.serves(...call);
  readonly servedVersions: KubeClient['servedVersions'] = (...call) => this.#ports.client.servedVersions(...call);
  readonly servedKinds: KubeClient['servedKinds'] = (...call) => this.#ports.client.servedKinds(...call);
  readonly schemaOf: KubeClient['schemaOf'] = (...call) => this.#ports.client.schemaOf(...call);

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#ports.client[Symbol.asyncDispose]();
  }

  async #write<Result>(write: Write<Result>): Promise<Result> {
    const { kind, key, options, isUpdate } = write;
    if (options.dryRun === true) return write.send();
    const { caches, ownWrites, currentReport } = this.#ports;
    const isOfObject = isUpdate ? returnsStoredObject(options) : options.subresource === undefined;

    // Before the request is sent, because its watch event may overtake its response.
    const report = options.signal.aborted ? undefined : currentReport();
    const cached = caches.stateOf(kind, key);
    const seen = report?.lastSeen(kind, key, options.subresource) ?? [];
    const ownWrite = this.#writer && isUpdate && isOfObject ? ownWrites.begin(this.#writer, kind, key) : undefined;

    const finish = (outcome: Outcome): void => {
      const record = { kind, key, options, cached, seen, outcome };
      let proof: WriteProof = { own: false };
      try {
        if (isOfObject) caches.update(record, { isExposed: this.#writer === undefined });
        report?.add(record);
        if (ownWrite !== undefined) proof = proofOf(record);
      } finally {
        ownWrite?.settle(proof);
      }
    };
    let result: Result;
    try {
      result = await write.send();
    } catch (error) {
      finish({ type: 'failed', error });
      throw error;
    }
    finish(write.outcomeOf(result));
    return result;
  }
}

/** Whether the response of an apply or a patch is what the server now stores; `scale` responds with another kind. */
export function returnsStoredObject({ dryRun, subresource }: MutationOptions): boolean {
  return dryRun !== true && subresource !== 'scale';
}

/** `OwnWrites` and the report both ask about the cached object, so each proof is computed once. */
function updated(result: Update['result'], lock: Update['lock'], prove: Update['explains']): Update {
  const proofs = new Map<KubeObject | undefined, boolean>();
  const explains = (before: KubeObject | undefined): boolean => {
    if (!proofs.has(before)) proofs.set(before, prove(before));
    return proofs.get(before) === true;
  };
  return { type: 'updated', result, lock, explains };
}

function proofOf({ options: { read }, cached, outcome }: WriteRecord): WriteProof {
  if (outcome.type !== 'updated') return { own: false };
  const { result, explains } = outcome;
  const { resourceVersion } = result.object.metadata;
  // The object that the handler has read has the content that a cache of metadata lacks.
  const isOwn = result.created || explains(cached?.object) || explains(read);
  return isOwn && isComparableVersion(resourceVersion) ? { own: true, resourceVersion } : { own: false };
}

function lockOf(operations: readonly JsonPatchOperation[]): string | undefined {
  const lock = operations.find(({ path }) => path === '/metadata/resourceVersion');
  return lock === undefined || lock.op === 'remove' ? undefined : String(lock.value);
}

function isDryRunEviction(object: KubeObject, { subresource }: MutationOptions): boolean {
  return subresource === 'eviction' && valueAt(asJson(object), ['deleteOptions', 'dryRun', '0']) !== undefined;
}
