/** The requests of `k8sop deploy`, addressed by manifest. */
import type { KubeObject } from '@k8sop/builders';
import { type Kind, kindOf } from '@k8sop/builders/kinds';
import { type HttpKubeClient, isStatusError } from '@k8sop/runtime';
import { isWorkload } from '../workload.ts';
import { inventoryKinds } from './inventory.ts';

type Query = Omit<Parameters<HttpKubeClient['listPage']>[1], 'signal'>;

export class Cluster {
  readonly client: HttpKubeClient;
  readonly signal: AbortSignal;
  /** The flags that make a printed command reach this cluster. */
  readonly flags: readonly string[];

  constructor(client: HttpKubeClient, signal: AbortSignal, flags: readonly string[] = []) {
    this.client = client;
    this.signal = signal;
    this.flags = flags;
  }

  /** Reads the installed counterpart of a manifest. */
  async get<T extends KubeObject>(object: T): Promise<T | undefined> {
    const found = this.client.get(resourceOf(object), keyOf(object), { signal: this.signal });
    return (await found.catch(ignoring(404))) as T | undefined;
  }

  /** A kind that the cluster does not serve has no objects. */
  async list<T extends KubeObject>(kind: Kind<T>, query: Query = {}): Promise<readonly T[]> {
    const options = { ...query, limit: 500, signal: this.signal };
    const page = await this.client.listPage(kind, options).catch(ignoring(404));
    if (page?.continue === undefined) return page?.items ?? [];
    return [...page.items, ...(await this.list(kind, { ...query, continue: page.continue }))];
  }

  /** Uses the field manager of `kubectl apply --server-side`. */
  async apply(object: KubeObject, options: { force: boolean; dryRun?: boolean }): Promise<KubeObject> {
    const all = { ...options, fieldManager: 'kubectl', signal: this.signal };
    return (await this.client.apply(resourceOf(object), object, all)).object;
  }

  /** Deletes only the object that was read, and not a successor of its name. A workload stays until its pods are gone. */
  async delete(object: KubeObject, dryRun = false): Promise<void> {
    const propagationPolicy = isWorkload(object) ? 'Foreground' : 'Background';
    const options = { uid: object.metadata.uid ?? '', propagationPolicy, dryRun, signal: this.signal } as const;
    await this.client.delete(resourceOf(object), keyOf(object), options);
  }

  deleteCommand({ kind, metadata: { name = '', namespace } }: KubeObject): string {
    const where = namespace === undefined ? [] : ['--namespace', namespace, '--cascade=foreground'];
    return commandLine(['kubectl', 'delete', kind.toLowerCase(), name, ...where, ...this.flags]);
  }
}

export function resourceOf({ apiVersion, kind }: KubeObject): Kind<KubeObject> {
  const found = kindOf(apiVersion, kind) ?? inventoryKinds.find((known) => known.kind === kind);
  if (found === undefined) throw new Error(`cannot apply the kind ${kind}; use k8sop manifests and kubectl`);
  return found;
}

export function keyOf({ metadata: { name = '', namespace } }: KubeObject): { name: string; namespace?: string } {
  return namespace === undefined ? { name } : { name, namespace };
}

/** Such as `Role shop/my-operator`. It identifies an object within a release. */
export function titleOf({ kind, metadata: { name, namespace } }: KubeObject): string {
  return `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}

/** For pasting into a shell. */
export function commandLine(words: readonly string[]): string {
  return words.map((word) => (/^[\w@:=./-]+$/.test(word) ? word : `'${word.replaceAll("'", `'\\''`)}'`)).join(' ');
}

export function ignoring(code: number): (error: unknown) => undefined {
  return (error) => {
    if (!isStatusError(error, code)) throw error;
  };
}
