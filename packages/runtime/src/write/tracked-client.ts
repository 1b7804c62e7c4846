/**
 * Sends the requests of one write. Each response enters the caches, and `OwnWrites` learns whether its version is our own, so that its
 * watch event does not trigger the reconcile that wrote it. `own-change.ts` has the proofs.
 */
import type {
  ApplyOptions,
  CallOptions,
  JsonPatchOperation,
  ListOptions,
  ListPage,
  MutationOptions,
  WriteResult,
} from '../client/kube-client.ts';
import type { KubeObject } from '../object/kube-object.ts';
import { keyOf, type ObjectKey } from '../object/object-key.ts';
import type { ResourceKind } from '../object/resource-kind.ts';
import { isComparableVersion } from '../object/resource-version.ts';
import type { WriteClient } from './attempt.ts';
import type { MergePatchOptions, WriteOptions } from './object-writer.ts';
import { isOwnApply, isOwnJsonPatch, isOwnMergePatch } from './own-change.ts';
import type { WriteProof } from './own-writes.ts';
import type { WritePorts } from './write-ports.ts';

interface Request<T extends KubeObject> {
  readonly kind: ResourceKind<T>;
  readonly key: ObjectKey;
  readonly options: MutationOptions;
  send(): Promise<WriteResult<T>>;
  /** Whether the request alone has made the version `after`. `before`: the cached object when it was sent. */
  isOwn(before: T | undefined, after: T): boolean;
}

export class TrackedClient implements WriteClient {
  readonly #ports: WritePorts;
  readonly #writer: Pick<WriteOptions, 'controller' | 'runOf'>;

  constructor(ports: WritePorts, writer: Pick<WriteOptions, 'controller' | 'runOf'>) {
    this.#ports = ports;
    this.#writer = writer;
  }

  get<T extends KubeObject>(kind: ResourceKind<T>, key: ObjectKey, options: CallOptions): Promise<T | undefined> {
    return this.#ports.client.get(kind, key, options);
  }

  listPage<T extends KubeObject>(kind: ResourceKind<T>, options: ListOptions): Promise<ListPage<T>> {
    return this.#ports.client.listPage(kind, options);
  }

  apply<T extends KubeObject>(kind: ResourceKind<T>, desired: T, options: ApplyOptions): Promise<WriteResult<T>> {
    return this.#track({
      kind,
      key: keyOf(desired),
      options,
      send: () => this.#ports.client.apply(kind, desired, options),
      isOwn: (before, after) => isOwnApply({ ...options, desired, before, after }),
    });
  }

  jsonPatch<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    operations: readonly JsonPatchOperation[],
    options: MutationOptions,
  ): Promise<WriteResult<T>> {
    return this.#track({
      kind,
      key,
      options,
      send: () => this.#ports.client.jsonPatch(kind, key, operations, options),
      isOwn: (before, after) => isOwnJsonPatch(before, after, operations),
    });
  }

  mergePatch<T extends KubeObject>(
    kind: ResourceKind<T>,
    key: ObjectKey,
    patch: object,
    options: MergePatchOptions<T>,
  ): Promise<WriteResult<T>> {
    return this.#track({
      kind,
      key,
      options,
      send: () => this.#ports.client.mergePatch(kind, key, patch, options),
      // The object that the handler has read has the content that a cache of metadata lacks.
      isOwn: (before, after) => isOwnMergePatch(before, after, patch) || isOwnMergePatch(options.read, after, patch),
    });
  }

  async #track<T extends KubeObject>(request: Request<T>): Promise<WriteResult<T>> {
    const { kind, key, options } = request;
    if (!returnsStoredObject(options)) return request.send();
    const { caches, ownWrites } = this.#ports;
    const before = caches.get(kind, key);
    const write = ownWrites.begin(this.#writer, kind as ResourceKind, key);
    let proof: WriteProof = { own: false };
    try {
      const result = await request.send();
      caches.show(kind, result.object);
      const { resourceVersion } = result.object.metadata;
      const isOwn = result.created || request.isOwn(before, result.object);
      if (isOwn && isComparableVersion(resourceVersion)) proof = { own: true, resourceVersion };
      return result;
    } catch (error) {
      caches.noteFailure(kind, error);
      throw error;
    } finally {
      write.settle(proof);
    }
  }
}

/** Whether the response of a write is what the server now stores; `scale` responds with another kind. */
export function returnsStoredObject({ dryRun, subresource }: MutationOptions): boolean {
  return dryRun !== true && subresource !== 'scale';
}
