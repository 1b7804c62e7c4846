/** The requests of `k8sop deploy` and `k8sop uninstall`, addressed by manifest. They wait through an outage of the API server. */
import { shellWord } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '@k8sop/builders';
import { type Kind, kindOf } from '@k8sop/builders/kinds';
import { type Clock, type HttpKubeClient, isRuntimeError, isStatusError, RuntimeError, sleep } from '@k8sop/runtime';
import { serverTexts } from '@k8sop/runtime/internal';
import { CommandError } from '../command-error.ts';
import { messageOf } from '../command.ts';
import { printable } from '../terminal.ts';
import { isWorkload } from '../workload.ts';
import { type InstallationName, inventoryKinds } from './inventory.ts';

type Query = Omit<Parameters<HttpKubeClient['listPage']>[1], 'signal'>;

/** What one run of a command has besides its client. */
export interface Session {
  readonly clock: Clock;
  /** For each wait, and for each outage of the API server. */
  readonly timeoutMs: number;
  /** The flags that make a printed command reach this cluster. */
  readonly flags: readonly string[];
  /** The operator's module. */
  readonly file?: string | undefined;
  readonly target: string | undefined;
  /** The configuration's targets that have a context. */
  readonly boundTargets: readonly string[];
  /** One line of the result, such as `apply    2 changed`. */
  readonly print: (step: string, text: string) => void;
  readonly warn: (text: string) => void;
  /** What the command waits for; shown only on a terminal. */
  readonly progress: (text: string) => void;
}

const outagePollMs = 1_000;
/** An API server that has just started forbids requests until it has read the roles. */
const warmUpMs = 5_000;
/** The API server's own limit for a write, which a short `--timeout` must not undercut. */
const minRequestMs = 35_000;

export class Cluster {
  readonly client: HttpKubeClient;
  readonly signal: AbortSignal;
  readonly session: Session;
  /** Whatever is observed over time must be observed again when this changes. */
  outageCount = 0;
  #state: 'unknown' | 'up' | 'down' = 'unknown';
  #downAtMs = -Infinity;

  constructor(client: HttpKubeClient, signal: AbortSignal, session: Session) {
    this.client = client;
    this.signal = signal;
    this.session = session;
  }

  /**
   * Retries an idempotent request until the timeout. A server that has never responded is a wrong address, and no outage.
   * @throws CommandError `DEPLOY_UNREACHABLE`
   */
  async request<T>(
    send: (options: { signal: AbortSignal }) => Promise<T>,
    signal: AbortSignal = this.signal,
  ): Promise<T> {
    const { clock, timeoutMs } = this.session;
    const endMs = clock.nowMs() + timeoutMs;
    const silence = new AbortController();
    const timer = clock.setTimer(Math.max(timeoutMs, minRequestMs), () =>
      silence.abort(new RuntimeError('API_UNREACHABLE', 'the API server does not respond')),
    );
    try {
      for (; ; await sleep(clock, outagePollMs, { signal })) {
        try {
          const response = await send({ signal: AbortSignal.any([signal, silence.signal]) });
          this.#state = 'up';
          return response;
        } catch (error) {
          this.#bear(error, endMs);
        }
      }
    } finally {
      timer.cancel();
    }
  }

  /** Returns if the request is worth another attempt. */
  #bear(cause: unknown, endMs: number): void {
    const { clock, timeoutMs, warn } = this.session;
    if (isStatusError(cause, 403) && clock.nowMs() < this.#downAtMs + warmUpMs) return;
    if (this.#state === 'unknown' || !isOutage(cause)) throw cause;
    const problem = `the API server is unavailable (${printable(messageOf(cause))})`;
    if (clock.nowMs() >= endMs) {
      const message = `after ${timeoutMs / 1000} s (--timeout), ${problem}; run the same command to continue`;
      throw new CommandError('DEPLOY_UNREACHABLE', message, { cause });
    }
    if (this.#state === 'up') warn(`${problem}; waiting for it`);
    this.#state = 'down';
    this.#downAtMs = clock.nowMs();
    this.outageCount++;
  }

  /** Reads the installed counterpart of a manifest. */
  async get<T extends KubeObject>(object: T): Promise<T | undefined> {
    const found = this.request((options) => this.client.get(resourceOf(object), keyOf(object), options));
    return (await found.catch(ignoring(404))) as T | undefined;
  }

  /** A kind that the cluster does not serve has no objects. */
  async list<T extends KubeObject>(kind: Kind<T>, query: Query = {}): Promise<readonly T[]> {
    const read = this.request((options) => this.client.listPage(kind, { ...query, limit: 500, ...options }));
    const page = await read.catch(ignoring(404));
    if (page?.continue === undefined) return page?.items ?? [];
    return [...page.items, ...(await this.list(kind, { ...query, continue: page.continue }))];
  }

  /** Uses the field manager of `kubectl apply --server-side`. */
  async apply(object: KubeObject, options: { force: boolean; dryRun?: boolean }): Promise<KubeObject> {
    const all = { ...options, fieldManager: 'kubectl' };
    return (await this.request((call) => this.client.apply(resourceOf(object), object, { ...all, ...call }))).object;
  }

  /** Deletes only the object that was read, and not a successor of its name. A workload stays until its pods are gone. */
  async delete(object: KubeObject, dryRun = false): Promise<void> {
    const propagationPolicy = isWorkload(object) ? 'Foreground' : 'Background';
    const options = { uid: object.metadata.uid ?? '', propagationPolicy, dryRun } as const;
    await this.request((call) => this.client.delete(resourceOf(object), keyOf(object), { ...options, ...call }));
  }

  /** A command line for the user, such as `kubectl delete role shop --namespace shop`. */
  kubectl(verb: string, { kind, metadata: { name = '', namespace } }: KubeObject, ...more: string[]): string {
    const where = namespace === undefined ? [] : ['--namespace', namespace];
    const words = ['kubectl', ...verb.split(' '), kind.toLowerCase(), name, ...where, ...more];
    return commandLine([...words, ...this.session.flags]);
  }

  /** A command line for the user that has this run's target and cluster. */
  k8sop(words: readonly string[], { name, namespace }: Partial<InstallationName>): string {
    const { target, flags } = this.session;
    return commandLine(['npx', 'k8sop', ...words, ...flagsOf({ target, name, namespace }), ...flags]);
  }
}

/** The API server also responds with 500 to an unknown field, and if a webhook fails. */
function isOutage(error: unknown): boolean {
  if (!isStatusError(error))
    return isRuntimeError(error, 'API_UNREACHABLE') || isRuntimeError(error, 'WRITE_OUTCOME_UNKNOWN');
  const isOfStorage = serverTexts.storageOutage.test(error.message);
  return (
    (error.code > 500 || error.code === 429 || (error.code === 500 && isOfStorage)) && !/webhook/i.test(error.message)
  );
}

export function resourceOf({ apiVersion, kind }: KubeObject): Kind<KubeObject> {
  const found = kindOf(apiVersion, kind) ?? inventoryKinds.find((known) => known.kind === kind);
  if (found === undefined)
    throw new CommandError('DEPLOY_REJECTED', `cannot apply the kind ${kind}; use k8sop manifests and kubectl`);
  return found;
}

export function keyOf({ metadata: { name = '', namespace } }: KubeObject): { name: string; namespace?: string } {
  return namespace === undefined ? { name } : { name, namespace };
}

/** Such as `Role shop/my-operator`. It identifies an object within a release. */
export function titleOf({ kind, metadata: { name, namespace } }: KubeObject): string {
  return `${kind} ${namespace === undefined ? '' : `${namespace}/`}${name}`;
}

export function flagsOf(values: Readonly<Record<string, string | undefined>>): readonly string[] {
  return Object.entries(values).flatMap(([name, value]) => (value === undefined ? [] : [`--${name}`, value]));
}

/** For pasting into a shell. */
function commandLine(words: readonly string[]): string {
  return words.map(shellWord).join(' ');
}

export function ignoring(code: number): (error: unknown) => undefined {
  return (error) => {
    if (!isStatusError(error, code)) throw error;
  };
}
