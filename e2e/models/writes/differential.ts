/**
 * Sends each write of a history to one object through `ctx`, and to a twin as a plain request, while other managers edit both alike. One
 * operator runs all histories, each inside one reconcile.
 */
import { randomUUID } from 'node:crypto';
import { setTimeout as delay } from 'node:timers/promises';
import { type HandlerContext, type KubeObject, Operator, Predicate } from '@k8sop/operator';
import { type ApiAccess, ApiClient, type Answer, type Thing } from '../../../packages/operator/test/api-client.ts';
import { RunningOperator } from '../../../packages/operator/test/running-operator.ts';
import type { Violation } from '../run-seeds.ts';
import type { Edit, History, Step } from './history.ts';
import { crd, kinds } from './kinds.ts';
import { explained, oneWrite, repaired, sameAsPlain, type Write } from './rule.ts';

const manager = 'writer';

export class Differential implements AsyncDisposable {
  /** How the applies ended, so that a batch shows what it has covered. */
  readonly counts = { same: 0, repaired: 0, rejected: 0 };
  readonly api: ApiClient;
  readonly namespace = `writes-${randomUUID().slice(0, 8)}`;
  /** By UID, the last resourceVersion that the operator's watch has delivered. */
  readonly delivered = new Map<string | undefined, number>();
  readonly #pending = new Map<string, (ctx: HandlerContext) => Promise<void>>();
  #operator: RunningOperator | undefined;

  private constructor(access: ApiAccess) {
    this.api = new ApiClient(access);
  }

  static async start(cluster: { readonly access: ApiAccess; readonly kubeconfig: string }): Promise<Differential> {
    const one = new Differential(cluster.access);
    await one.#launch(cluster.kubeconfig);
    return one;
  }

  async #launch(kubeconfig: string): Promise<void> {
    const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';
    await this.api.patch(`${crds}/${crd.metadata.name}?fieldManager=test`, crd, 'apply');
    await this.api.create('/api/v1/namespaces', { metadata: { name: this.namespace } });
    await this.api.until(this.pathOf('Policy'), () => true);
    let operator = new Operator(kinds.Policy)
      .reconcile(async (ctx) => {
        const run = this.#pending.get(ctx.name);
        this.#pending.delete(ctx.name);
        await run?.(ctx);
      })
      .namespaces(this.namespace)
      .selector('reconciled')
      .fieldManager(manager)
      .queue({ concurrency: 16 })
      .probes(false);
    const note = ({ object: { metadata } }: { readonly object: KubeObject }): [] => {
      // A mapper gets the old object too.
      this.delivered.set(
        metadata.uid,
        Math.max(this.delivered.get(metadata.uid) ?? 0, Number(metadata.resourceVersion)),
      );
      return [];
    };
    for (const kind of Object.values(kinds))
      operator = operator.owns(kind).watches(kind, note, { where: new Predicate(() => true) });
    this.#operator = RunningOperator.launch(kubeconfig, operator);
    await this.#operator.leads();
  }

  /** The first violation of the rule. */
  async run(history: History): Promise<Violation | undefined> {
    const name = `h${randomUUID().slice(0, 8)}`;
    const { promise, resolve, reject } = Promise.withResolvers<Violation | undefined>();
    this.#pending.set(name, (ctx) => new Pair(this, ctx, history).run().then(resolve, reject));
    const { apiVersion, kind } = kinds.Policy;
    await this.api.create(this.pathOf('Policy'), { apiVersion, kind, metadata: { name, labels: { reconciled: '' } } });
    return promise;
  }

  pathOf(kind: keyof typeof kinds): string {
    const { apiVersion, plural } = kinds[kind];
    return `/${apiVersion === 'v1' ? 'api' : 'apis'}/${apiVersion}/namespaces/${this.namespace}/${plural}`;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#operator?.[Symbol.asyncDispose]();
    await this.api[Symbol.asyncDispose]();
  }
}

/** The object of one history, and its twin. */
class Pair {
  readonly #site: Differential;
  readonly #ctx: HandlerContext;
  readonly #steps: readonly Step[];
  readonly #kind: keyof typeof kinds;
  readonly #isStatus: boolean;
  readonly #name: string;
  readonly #twin: string;

  constructor(site: Differential, ctx: HandlerContext, { subject, steps }: History) {
    this.#site = site;
    this.#ctx = ctx;
    this.#steps = steps;
    this.#isStatus = subject === 'status';
    this.#kind = subject === 'status' ? 'Policy' : subject;
    this.#name = this.#isStatus ? ctx.name : `${ctx.name}-child`;
    this.#twin = `${ctx.name}-twin`;
  }

  async run(): Promise<Violation | undefined> {
    if (this.#isStatus) await this.#site.api.create(this.#site.pathOf('Policy'), this.#manifest(this.#twin, {}));
    for (const [index, step] of this.#steps.entries()) {
      const violation = await (step.type === 'edit' ? this.#edit(step) : this.#write(step));
      if (violation) return { ...violation, detail: `step ${index}: ${violation.detail}` };
    }
    return undefined;
  }

  /** An edit that the state rules out has no effect. */
  async #edit({ as, body }: Edit): Promise<undefined> {
    const by = as === 'apply' ? 'applier&force=true' : 'editor';
    await this.#send(this.#twin, by, body, as);
    const before = await this.#get(this.#name);
    const { status, body: edited } = await this.#send(this.#name, by, body, as);
    if (status >= 400 || edited.metadata.resourceVersion === before?.metadata.resourceVersion) return;
    const { uid, resourceVersion } = edited.metadata;
    // A skip may rely on the watch, so the edit has to reach the cache.
    while ((this.#site.delivered.get(uid) ?? 0) < Number(resourceVersion))
      await delay(2, undefined, { signal: this.#ctx.signal });
  }

  async #write(step: Exclude<Step, Edit>): Promise<Violation | undefined> {
    const ctx = this.#ctx;
    if (step.type === 'apply') return this.#apply(step.body, step.forces);
    const read = (await ctx.get(kinds[this.#kind], this.#name)) as KubeObject;
    if (step.between !== undefined) await this.#edit(step.between);
    const write = await this.#watched(() =>
      ctx.patch(read, step.body, this.#isStatus ? { subresource: 'status' } : {}),
    );
    const plain = await this.#send(this.#twin, `${manager}/patch`, step.body, 'merge');
    return oneWrite(write) ?? sameAsPlain(write, this.#contentOf(plain.body));
  }

  async #apply(body: object, forces: boolean): Promise<Violation | undefined> {
    const { counts } = this.#site;
    const owners = (await this.#get(this.#name))?.metadata.managedFields ?? [];
    const others = owners.filter((entry) => !isApplier(entry));
    const write = await this.#watched(() =>
      this.#isStatus
        ? this.#ctx.setStatus((body as { readonly status: never }).status)
        : this.#ctx.apply(this.#manifest(this.#name, body), { onConflict: forces ? 'owner' : 'fail' }),
    );
    const applyPlainly = (): Promise<Answer> =>
      this.#send(this.#twin, `${manager}&force=${forces}`, withoutStringData(body), 'apply');
    const plain = await applyPlainly();
    // The manual lists these exceptions: an explicit null replaces a default, and an emptied list stays.
    const keepsDefault = hasNullLimits(body) && !hasNullLimits(plain.body);
    const dropsList = this.#kind === 'Policy' && lacksList(plain.body, body);
    // Likewise, a plain apply removes nothing that the entry of a content patch owns.
    const hasPatchEntry = this.#isStatus && owners.some(isContentPatch) && write.error === undefined;
    if (plain.status < 400 && !keepsDefault && !dropsList && !hasPatchEntry) {
      counts.same++;
      return oneWrite(write) ?? sameAsPlain(write, this.#contentOf(plain.body));
    }
    if (write.error !== undefined) {
      counts.rejected++;
      const { causes = [] } = (plain.body['details'] ?? {}) as { readonly causes?: readonly { field: string }[] };
      const fields = causes.map(({ field }) => field);
      const isValid = (await this.#dryCreate(body)).status < 400;
      const blamed = isValid ? others.map((entry) => entry.manager) : undefined;
      return oneWrite(write) ?? explained(write.error, fields, blamed);
    }
    counts.repaired++;
    if (this.#kind === 'Deployment') {
      // Its only repair removes a default. Without that default, the result must be a plain apply's.
      await this.#send(
        this.#twin,
        'copier',
        { spec: { strategy: { type: 'Recreate', rollingUpdate: null } } },
        'merge',
      );
      const withoutDefault = await applyPlainly();
      await this.#copyToTwin();
      return oneWrite(write) ?? sameAsPlain(write, this.#contentOf(withoutDefault.body));
    }
    await this.#copyToTwin();
    const again = await applyPlainly();
    return (
      oneWrite(write) ??
      repaired(write, body, JSON.stringify(others)) ??
      sameAsPlain(write, again.status < 400 ? this.#contentOf(again.body) : again.body.message)
    );
  }

  async #watched(write: () => Promise<unknown>): Promise<Write> {
    const before = await this.#get(this.#name);
    const error = await write().then(
      () => undefined,
      (thrown: Error) => thrown,
    );
    const after = await this.#get(this.#name);
    const watched: unknown[] = [];
    const [from, to] = [before?.metadata.resourceVersion, after?.metadata.resourceVersion];
    if (from !== undefined && from !== to) {
      const path = `${this.#site.pathOf(this.#kind)}?fieldSelector=metadata.name=${this.#name}`;
      for await (const { object } of this.#site.api.events(path, from, this.#ctx.signal)) {
        watched.push(this.#contentOf(object));
        if (object.metadata.resourceVersion === to) break;
      }
    }
    return { before: this.#contentOf(before), watched, after: this.#contentOf(after), error };
  }

  /** Gives the twin the content and the owners that a successful plain apply would have left. */
  async #copyToTwin(): Promise<void> {
    const object = (await this.#get(this.#name)) as Thing;
    const part = this.#isStatus ? 'status' : 'spec';
    await this.#send(this.#twin, 'copier', [{ op: 'add', path: `/${part}`, value: object[part] }], 'json');
    const value = object.metadata.managedFields;
    const owners = [{ op: 'add', path: '/metadata/managedFields', value }];
    await this.#site.api.patch(`${this.#site.pathOf(this.#kind)}/${this.#twin}`, owners, 'json');
  }

  #dryCreate(body: object): Promise<Answer> {
    const manifest = this.#manifest('new', this.#isStatus ? { spec: Object.values(body)[0] } : body);
    return this.#site.api.send('POST', `${this.#site.pathOf(this.#kind)}?dryRun=All`, manifest);
  }

  #send(name: string, by: string, body: object, as: Edit['as']): Promise<Answer> {
    const path = `${this.#site.pathOf(this.#kind)}/${name}${this.#isStatus ? '/status' : ''}?fieldManager=${by}`;
    return this.#site.api.send('PATCH', path, as === 'apply' ? this.#manifest(name, body) : body, as);
  }

  #get(name: string): Promise<Thing | undefined> {
    return this.#site.api.get(`${this.#site.pathOf(this.#kind)}/${name}`);
  }

  #manifest(name: string, body: object): KubeObject {
    const { apiVersion, kind } = kinds[this.#kind];
    return { apiVersion, kind, metadata: { name }, ...body };
  }

  #contentOf(object: Thing | undefined): unknown {
    const { metadata, spec, data, status } = { ...object } as Partial<Thing>;
    return this.#isStatus ? { status } : { labels: metadata?.labels, spec, data };
  }
}

/** The entries that the operator's applies leave. */
function isApplier(entry: { readonly manager: string }): boolean {
  return entry.manager === manager || isContentPatch(entry);
}

function isContentPatch(entry: { readonly manager: string }): boolean {
  return entry.manager === `${manager}/apply`;
}

function hasNullLimits(object: object): boolean {
  return JSON.stringify(object).includes('"limits":null');
}

function lacksList(stored: unknown, manifest: unknown): boolean {
  if (Array.isArray(manifest)) return stored === undefined;
  if (typeof manifest !== 'object' || manifest === null) return false;
  const fields = (stored ?? {}) as Readonly<Record<string, unknown>>;
  return Object.entries(manifest).some(([name, part]) => lacksList(fields[name], part));
}

/** The manual lists this exception. */
function withoutStringData({ stringData, ...rest }: { readonly stringData?: Record<string, string> }): object {
  if (stringData === undefined) return rest;
  return { data: Object.fromEntries(Object.entries(stringData).map(([key, value]) => [key, btoa(value)])) };
}
