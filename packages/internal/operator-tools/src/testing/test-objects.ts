/** The objects of a test's cluster, as the user of the operator sees them. */
import { CustomResourceDefinition, kindOf } from '@k8sop/builders/kinds';
import type { V1CustomResourceDefinition } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { groupOf } from '@k8sop/builders/internal';
import {
  type AnyKind,
  type ClusterAuth,
  type Duration,
  HttpKubeClient,
  isStatusError,
  type KubeClient,
  type KubeObject,
  type Manifestable,
  type ResourceKind,
  RuntimeError,
} from '@k8sop/runtime';
import { isDefinedKind, parseDuration } from '@k8sop/runtime/internal';
import { admittedAs } from './admitted-as.ts';
import type { OperatorLog } from './operator-log.ts';

/** Where a test looks for an object. */
export interface ObjectOptions {
  /** @default 'default'; kinds of the cluster have none */
  readonly namespace?: string;
}

/** Who makes a call of a test. */
export interface UserOptions {
  /**
   * The user that webhooks and admission policies see. The call keeps the test's permissions, so that user needs no role. As in a cluster,
   * the groups also include `system:authenticated`.
   * @default the user `tester` in the group `system:masters`
   */
  readonly as?: { readonly username: string; readonly groups?: readonly string[] };
}

/** Options of `t.until()` and `t.untilGone()`. */
export interface WaitOptions extends ObjectOptions {
  /** @default that of `testOperator` */
  readonly within?: Duration;
}

interface Wait extends WaitOptions {
  readonly withinMs: number;
}

const callLimitMs = 60_000;
const watchSeconds = 300;
const shownChars = 2_000;

const same = (a: AnyKind, b: { readonly apiVersion: string; readonly kind: string }): boolean =>
  a.apiVersion === b.apiVersion && a.kind === b.kind;

export class TestObjects {
  readonly #client: KubeClient;
  readonly #kinds: readonly AnyKind[];
  readonly #auth: ClusterAuth;
  readonly #log: OperatorLog;

  /** `auth`: the credentials of `client`. `kinds`: at least those that are not built in. */
  constructor(client: KubeClient, auth: ClusterAuth, kinds: readonly AnyKind[], log: OperatorLog) {
    this.#client = client;
    this.#auth = auth;
    this.#kinds = kinds;
    this.#log = log;
  }

  /** Installs the CRDs of all kinds that have one, and further CRDs. No Service runs in a test, so a kind's CRD loses a conversion that needs one. */
  async install(definitions: readonly Manifestable<KubeObject>[]): Promise<void> {
    for (const crd of definitions) await this.apply(crd);
    for (const kind of this.#kinds.filter(isDefinedKind)) {
      const crd = kind.crd().toJSON() as V1CustomResourceDefinition & KubeObject;
      const { conversion, ...spec } = crd.spec;
      await this.apply(conversion?.webhook?.clientConfig?.service === undefined ? crd : { ...crd, spec });
    }
  }

  /** Grants a user the permissions of the roles among `manifests`. */
  async grant(user: string, manifests: readonly KubeObject[]): Promise<void> {
    const subjects = [{ kind: 'User', name: user, apiGroup: 'rbac.authorization.k8s.io' }];
    for (const object of manifests) {
      const { kind, metadata } = object;
      if (!/Role(Binding)?$/.test(kind)) continue;
      if (metadata.namespace !== undefined) {
        await this.apply({ apiVersion: 'v1', kind: 'Namespace', metadata: { name: metadata.namespace } });
      }
      await this.apply(kind.endsWith('Binding') ? { ...object, subjects } : object);
    }
  }

  async apply<T extends KubeObject>(manifest: Manifestable<T>, user: UserOptions = {}): Promise<T> {
    const object = JSON.parse(JSON.stringify(manifest)) as T;
    const kind =
      this.#kinds.find((known) => same(known, object)) ??
      this.#kindOf(object) ??
      kindOf(object.apiVersion, object.kind) ??
      (await this.#discover(object));
    if (kind === undefined) {
      throw new RuntimeError(
        'KIND_UNKNOWN',
        `no kind ${object.kind} in ${object.apiVersion} is built in or installed; add it to \`kinds\` of testOperator`,
      );
    }
    const namespace = object.metadata.namespace ?? 'default';
    const withSourceLine = kind.namespaced ? { ...object, metadata: { ...object.metadata, namespace } } : object;
    const options = { fieldManager: 'test', force: true, signal: AbortSignal.timeout(callLimitMs) };
    const { object: applied } = await this.#explained(
      kind,
      this.#sendAs(user, (client) => client.apply(kind as ResourceKind<T>, withSourceLine, options)),
    );
    if (same(CustomResourceDefinition, object)) await this.#served(object.metadata.name ?? '');
    return applied;
  }

  async #sendAs<T>({ as: user }: UserOptions, send: (client: KubeClient) => Promise<T>): Promise<T> {
    if (user === undefined) return send(this.#client);
    await using client = new HttpKubeClient({ auth: admittedAs(this.#auth, user) });
    return await send(client);
  }

  /** The 404 for a kind that is not served names neither the kind nor the way out. */
  async #explained<T>(kind: AnyKind, request: Promise<T>): Promise<T> {
    try {
      return await request;
    } catch (error) {
      if (!isStatusError(error, 404) || (await this.#client.serves(kind, { signal: AbortSignal.timeout(callLimitMs) })))
        throw error;
      throw new RuntimeError(
        'KIND_UNKNOWN',
        `the CRD of ${kind.kind} in ${kind.apiVersion} is not installed; add it to \`definitions\` of testOperator`,
        { cause: error },
      );
    }
  }

  /** Replaces the spec of a custom resource, as `kubectl edit` does. An apply cannot remove the last field of an object. */
  async replaceSpec(object: KubeObject, value: unknown): Promise<void> {
    const kind = this.#kindOf(object) as AnyKind;
    const key = keyOf(kind, object.metadata.name ?? '', object.metadata);
    const options = { fieldManager: 'test', signal: AbortSignal.timeout(callLimitMs) };
    await this.#client.jsonPatch(kind, key, [{ op: 'add', path: '/spec', value: value as never }], options);
  }

  /** A known kind, in whichever of its versions `object` has. */
  #kindOf({ apiVersion, kind }: KubeObject): AnyKind | undefined {
    const known = this.#kinds.find(
      (other) => other.kind === kind && apiVersion.startsWith(`${groupOf(other.apiVersion)}/`),
    );
    return known === undefined ? undefined : { apiVersion, kind, plural: known.plural, namespaced: known.namespaced };
  }

  /** A kind whose CRD the test or the operator has applied. */
  async #discover({ apiVersion, kind }: KubeObject): Promise<AnyKind | undefined> {
    const served = await this.#client.servedKinds(String(apiVersion), { signal: AbortSignal.timeout(callLimitMs) });
    return served.find((one) => one.kind === kind);
  }

  /** Waits until a CRD is established. */
  async #served(crd: string): Promise<void> {
    await this.until(
      CustomResourceDefinition,
      crd,
      ({ status }) => status?.conditions?.some(({ type, status: is }) => type === 'Established' && is === 'True'),
      { withinMs: callLimitMs },
    );
  }

  async delete(kind: AnyKind, name: string, options: ObjectOptions & UserOptions = {}): Promise<void> {
    const signal = AbortSignal.timeout(callLimitMs);
    await this.#explained(
      kind,
      this.#sendAs(options, (client) => client.delete(kind, keyOf(kind, name, options), { signal })),
    );
  }

  get<T extends KubeObject>(kind: ResourceKind<T>, name: string, options?: ObjectOptions): Promise<T | undefined> {
    return this.#explained(
      kind,
      this.#client.get(kind, keyOf(kind, name, options), { signal: AbortSignal.timeout(callLimitMs) }),
    );
  }

  async list<T extends KubeObject>(kind: ResourceKind<T>, options?: ObjectOptions): Promise<readonly T[]> {
    const { namespace } = keyOf(kind, '', options);
    const scope = { ...(namespace === undefined ? {} : { namespace }), signal: AbortSignal.timeout(callLimitMs) };
    return (await this.#explained(kind, this.#client.listPage(kind, scope))).items;
  }

  async setStatus(kind: AnyKind, name: string, status: object, options?: ObjectOptions): Promise<void> {
    const call = { subresource: 'status', fieldManager: 'test', signal: AbortSignal.timeout(callLimitMs) };
    await this.#explained(kind, this.#client.mergePatch(kind, keyOf(kind, name, options), { status }, call));
  }

  async until<T extends KubeObject>(
    kind: ResourceKind<T>,
    name: string,
    condition: ((object: T) => unknown) | undefined,
    wait: Wait,
  ): Promise<T> {
    let conditionError: unknown;
    const met = async (object: T | undefined): Promise<boolean> => {
      try {
        conditionError = undefined;
        return object !== undefined && (condition === undefined || Boolean(await condition(object)));
      } catch (error) {
        conditionError = error;
        return false;
      }
    };
    const last = await this.#watchUntil(kind, name, wait, met);
    if (last.met && last.object !== undefined) return last.object;
    const threw = conditionError instanceof Error ? `\n  threw: ${conditionError.message}` : '';
    const missed = condition === undefined ? 'did not appear' : `did not satisfy ${condition.toString()}${threw}`;
    throw this.#failure(kind, name, wait, missed, last.object);
  }

  async untilGone(kind: AnyKind, name: string, wait: Wait): Promise<void> {
    const last = await this.#watchUntil(kind, name, wait, (object) => object === undefined);
    if (!last.met) throw this.#failure(kind, name, wait, 'was still there', last.object);
  }

  /** Watches the object until a state satisfies `enough`, or the wait times out. */
  async #watchUntil<T extends KubeObject>(
    kind: ResourceKind<T>,
    name: string,
    wait: Wait,
    enough: (object: T | undefined) => boolean | Promise<boolean>,
  ): Promise<{ readonly met: boolean; readonly object: T | undefined }> {
    const signal = AbortSignal.timeout(limitOf(wait));
    const { namespace } = keyOf(kind, name, wait);
    const scope = { ...(namespace === undefined ? {} : { namespace }), fieldSelector: `metadata.name=${name}`, signal };
    let object: T | undefined;
    while (!signal.aborted) {
      try {
        const { items, resourceVersion } = await this.#explained(kind, this.#client.listPage(kind, scope));
        object = items[0];
        if (await enough(object)) return { met: true, object };
        const stream = await this.#client.watch(kind, { ...scope, resourceVersion, timeoutSeconds: watchSeconds });
        for await (const events of stream) {
          for (const event of events) {
            if (event.type === 'ERROR' || event.type === 'BOOKMARK') continue;
            object = event.type === 'DELETED' ? undefined : event.object;
            if (await enough(object)) return { met: true, object };
          }
        }
      } catch (error) {
        if (!signal.aborted) throw error;
      }
    }
    return { met: false, object };
  }

  #failure(kind: AnyKind, name: string, wait: Wait, what: string, last: KubeObject | undefined): Error {
    const { namespace } = keyOf(kind, name, wait);
    const subject = `${kind.kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
    const shown = last === undefined ? 'it does not exist' : JSON.stringify(shownPartOf(last)).slice(0, shownChars);
    return new RuntimeError(
      'WAIT_TIMEOUT',
      `${subject} ${what}\n  within ${limitOf(wait)} ms: ${shown}${this.#log.textWithReconciles}`,
    );
  }
}

/** Without `managedFields`, and without the values of a Secret, which an annotation such as kubectl's may repeat. */
function shownPartOf(object: KubeObject & { readonly data?: object }): object {
  const { managedFields: _, ...metadata } = object.metadata;
  if (object.apiVersion !== 'v1' || object.kind !== 'Secret') return { ...object, metadata };
  const masked = (map: object | undefined) => map && Object.fromEntries(Object.keys(map).map((key) => [key, '***']));
  return { ...object, metadata: { ...metadata, annotations: masked(metadata.annotations) }, data: masked(object.data) };
}

function limitOf({ within, withinMs }: Wait): number {
  return within === undefined ? withinMs : parseDuration(within, 'within');
}

function keyOf(
  kind: AnyKind,
  name: string,
  { namespace = 'default' }: ObjectOptions = {},
): { name: string; namespace?: string } {
  return kind.namespaced ? { name, namespace } : { name };
}
