/**
 * The guarded process in which the user's handlers run, as the command sees it. The process starts with an empty environment and under
 * Node's permission model. It receives everything over its IPC channel, so nothing that was read is written to disk.
 */
import { type ChildProcess, fork } from 'node:child_process';
import { on, once } from 'node:events';
import { realpathSync } from 'node:fs';
import { resolve } from 'node:path';
import type { DryRun, OperatorNeeds, Plan, SecretMask } from '@k8sop/operator/internal/plan';
import type { KubeObject } from '@k8sop/runtime';
import { CommandError } from '../command-error.ts';
import type { LoadRequest, Progress, Reply, Request, SimulateRequest } from './handler-process-main.ts';
import { readablePaths } from './readable-paths.ts';

const objectsPerMessage = 500;
/** A handler in an endless synchronous loop cannot be stopped from within its process. */
const silenceLimitMs = 120_000;
const keptOutputCharacters = 8_000_000;

export interface HandlerProcessOptions {
  /** Further files and directories that handlers may read. */
  readonly allowRead: readonly string[];
  /** Receives the Secrets that the operator writes. */
  readonly mask: SecretMask;
  readonly onProgress: (progress: Progress) => void;
  readonly signal: AbortSignal;
}

export class HandlerProcess implements AsyncDisposable {
  readonly #child: ChildProcess;
  readonly #options: HandlerProcessOptions;
  readonly #replies: AsyncIterator<unknown[]>;
  readonly #closed: Promise<unknown>;
  #output = '';

  constructor(load: LoadRequest, options: HandlerProcessOptions) {
    const program = realpathSync(process.argv[1] ?? '');
    const readable = [...readablePaths([load.file, program]), ...options.allowRead.map((path) => resolve(path))];
    const inherited = [...process.execArgv, ...(process.env['NODE_OPTIONS']?.split(/\s+/) ?? [])];
    const child = fork(program, ['plan-handlers'], {
      env: {},
      execArgv: [
        '--permission',
        ...readable.map((path) => `--allow-fs-read=${path}`),
        // From Node 25 on, the permission model would also block the embedded API server.
        ...(process.allowedNodeEnvironmentFlags.has('--allow-net') ? ['--allow-net'] : []),
        ...inherited.filter((option) => /^--(conditions|max-old-space-size)=/.test(option)),
      ],
      stdio: ['ignore', 'pipe', 'pipe', 'ipc'],
    });
    this.#child = child;
    this.#options = options;
    this.#replies = on(child, 'message', { close: ['close'], signal: options.signal });
    this.#closed = once(child, 'close').catch(() => undefined);
    for (const stream of [child.stdout, child.stderr])
      stream?.setEncoding('utf8').on('data', (text: string) => this.#keep(text));
    void this.#send({ load });
  }

  /** What the process has printed, with Secret values masked. */
  get output(): string {
    return this.#options.mask.text(this.#output);
  }

  /** Resolves when the module has been loaded. Call it once, first. */
  async needs(): Promise<OperatorNeeds> {
    return ((await this.#result()) as { readonly needs: OperatorNeeds }).needs;
  }

  /** Empties `objects`, so that only one process holds them. */
  async simulate(
    objects: KubeObject[],
    request: Omit<SimulateRequest, 'asksServer'>,
    dryRun: DryRun | undefined,
  ): Promise<Plan> {
    while (objects.length > 0 && !this.#options.signal.aborted) {
      await this.#send({ objects: objects.splice(0, objectsPerMessage) });
    }
    await this.#send({ simulate: { ...request, asksServer: dryRun !== undefined } });
    let reply = await this.#result();
    if ('writes' in reply && dryRun !== undefined) {
      await this.#send({ results: await dryRun(reply.writes) });
      reply = await this.#result();
    }
    return (reply as { readonly plan: Plan }).plan;
  }

  async [Symbol.asyncDispose](): Promise<void> {
    this.#child.kill('SIGKILL'); // it holds nothing that outlives it
    await this.#closed;
  }

  /** A failure shows as the end of the replies. */
  #send(request: Request): Promise<unknown> {
    return new Promise((sent) => this.#child.send(request, sent));
  }

  async #result(): Promise<Reply> {
    const { mask, onProgress, signal } = this.#options;
    let isSilent = false;
    const silence = setTimeout(() => (isSilent = this.#child.kill('SIGKILL')), silenceLimitMs);
    try {
      for (let next = await this.#replies.next(); next.done !== true; next = await this.#replies.next()) {
        const reply = next.value[0] as Reply;
        silence.refresh();
        if ('progress' in reply) onProgress(reply.progress);
        else if ('secrets' in reply) for (const value of reply.secrets) mask.addValue(value);
        else if ('failed' in reply) throw new CommandError('PLAN_FAILED', mask.text(reply.failed));
        else return reply;
      }
    } finally {
      clearTimeout(silence);
    }
    signal.throwIfAborted();
    if (isSilent)
      throw new CommandError(
        'PLAN_FAILED',
        `the operator made no progress for ${silenceLimitMs / 1000} s; look for an endless loop`,
      );
    const { exitCode, signalCode } = this.#child;
    throw new CommandError(
      'PLAN_FAILED',
      `the operator's process exited with ${signalCode ?? `code ${exitCode}`}; k8sop plan --logs shows its output`,
    );
  }

  #keep(text: string): void {
    this.#output += text;
    if (this.#output.length < 2 * keptOutputCharacters) return;
    // Whole lines, so that no part of a Secret value is left that the mask would not recognize.
    const start = this.#output.indexOf('\n', keptOutputCharacters);
    this.#output = `(earlier output was dropped)${start === -1 ? '\n' : this.#output.slice(start)}`;
  }
}
