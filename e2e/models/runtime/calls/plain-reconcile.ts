/**
 * The reference: one reconcile's calls as plain requests, with the differences and the rejections that the manual lists. It shares only the
 * HTTP client with the runtime.
 */
import { type HttpKubeClient, isStatusError, type UntypedObject } from '@k8sop/runtime';
import { kinds } from '../programs/kinds.ts';
import { childKinds, manifestFor, statusFor } from './contents.ts';
import { type Apply, type Call, childNames, type KindName, type SetStatus, type Target } from './history.ts';
import { referenceTo, sendRaw } from './raw-write.ts';

/** The rows of "Calls that `ctx` rejects" that these handlers can meet, and how the error of each is recognized. */
export const rejections = {
  '`apply` of an object that exists without an owner': /^ADOPTION_REJECTED/,
  "`apply` of another owner's child": /^OWNER_TAKEN/,
  '`apply` of a Secret without a key that this reconcile has applied': /^OPTION_INVALID.* is applied again without/,
  '`apply` of a Secret without `data`': /^STATE_CONFLICT.* has no data in its manifest/,
  '`delete` of an object that is not a child': /^NOT_A_CHILD/,
} as const;

/** `invalid`: the API server rejects the plain request too. */
export type Outcome = 'done' | 'invalid' | keyof typeof rejections;

const request = { fieldManager: 'plain', force: true, signal: new AbortController().signal };
const idOf = ({ kind, name }: Target): string => `${kind}/${name}`;

export class PlainReconcile {
  readonly #client: HttpKubeClient;
  /** As it was when the reconcile began. */
  readonly #team: UntypedObject;
  readonly #attempted = new Set<string>();
  /** By name, the keys that this reconcile has stored in a Secret. */
  readonly #secretKeys = new Map<string, readonly string[]>();
  readonly #status: object = {};

  constructor(client: HttpKubeClient, team: UntypedObject) {
    this.#client = client;
    this.#team = team;
  }

  /** The outcomes that `ctx` may have. There are several if a call fails for several reasons. */
  make(call: Call): Promise<readonly Outcome[]> {
    switch (call.member) {
      case 'apply':
        return this.#apply(call);
      case 'client':
        return sendRaw(this.#client, call, this.#team).then(() => ['done']);
      case 'delete':
        return this.#delete(call, call.owned);
      case 'prune':
        return this.#prune(call.kind);
      case 'setStatus':
        return this.#setStatus(call);
    }
  }

  async #apply(call: Apply): Promise<readonly Outcome[]> {
    this.#attempted.add(idOf(call));
    const rejected = this.#rejectionsOf(call, await this.#get(call));
    if (rejected.length > 0) return call.isInvalid ? [...rejected, 'invalid'] : rejected;
    const manifest = manifestFor(call);
    const metadata = { ...manifest.metadata, ...this.#keyOf(call), ownerReferences: [referenceTo(this.#team)] };
    try {
      await this.#client.apply(childKinds[call.kind], { ...manifest, metadata }, request);
    } catch (error) {
      if (isStatusError(error, 422)) return ['invalid'];
      throw error;
    }
    if (call.kind === 'Secret') this.#secretKeys.set(call.name, call.keys);
    if (call.kind === 'NetworkPolicy' && call.keys.length > 0) await this.#addEgressType(call);
    return ['done'];
  }

  #rejectionsOf({ kind, name, keys }: Apply, live: UntypedObject | undefined): readonly Outcome[] {
    // Only `ctx.delete` ends this rule; a delete of `ctx.client` does not.
    if (kind === 'Secret' && this.#secretKeys.get(name)?.some((key) => !keys.includes(key)))
      return ['`apply` of a Secret without a key that this reconcile has applied'];
    if (live === undefined) return [];
    if (live.metadata.ownerReferences === undefined) return ['`apply` of an object that exists without an owner'];
    if (!this.#isChild(live)) return ["`apply` of another owner's child"];
    if (kind !== 'Secret') return [];
    return keys.length === 0 && live['data'] !== undefined ? ['`apply` of a Secret without `data`'] : [];
  }

  /** A difference: egress rules that a policy gains are enforced. */
  async #addEgressType(target: Target): Promise<void> {
    const patch = { spec: { policyTypes: ['Ingress', 'Egress'] } };
    const options = { fieldManager: 'types', signal: request.signal };
    await this.#client.mergePatch(childKinds.NetworkPolicy, this.#keyOf(target), patch, options);
  }

  /** A difference: an object that is not a child stays, unless `owned` is false. */
  async #delete(target: Target, owned: boolean | undefined): Promise<readonly Outcome[]> {
    const live = await this.#get(target);
    if (live !== undefined && owned !== false && !this.#isChild(live))
      return [owned ? 'done' : '`delete` of an object that is not a child'];
    await this.#client.delete(childKinds[target.kind], this.#keyOf(target), { signal: request.signal });
    if (target.kind === 'Secret') this.#secretKeys.delete(target.name);
    return ['done'];
  }

  /** A difference: the children of `ctx.client` stay. */
  async #prune(kind: KindName): Promise<readonly Outcome[]> {
    for (const name of childNames)
      if (!this.#attempted.has(idOf({ kind, name }))) await this.#delete({ kind, name }, true);
    return ['done'];
  }

  /** A difference: the calls of one reconcile add up. */
  async #setStatus(call: SetStatus): Promise<readonly Outcome[]> {
    const status = Object.assign(this.#status, statusFor(call, this.#team['status'] ?? {}));
    const { name = '', namespace = '' } = this.#team.metadata;
    const operations = [{ op: 'add', path: '/status', value: JSON.parse(JSON.stringify(status)) } as const];
    await this.#client.jsonPatch(kinds.Team, { name, namespace }, operations, {
      signal: request.signal,
      subresource: 'status',
    });
    return ['done'];
  }

  #isChild({ metadata }: UntypedObject): boolean {
    return metadata.ownerReferences?.[0]?.uid === this.#team.metadata.uid;
  }

  #get(target: Target): Promise<UntypedObject | undefined> {
    return this.#client.get(childKinds[target.kind], this.#keyOf(target), request);
  }

  #keyOf({ name }: Target): { readonly namespace: string; readonly name: string } {
    return { namespace: this.#team.metadata.namespace ?? '', name };
  }
}
