/**
 * `k8sop plan`. This process holds the user's credentials and only reads the cluster. The user's module is loaded in a guarded process,
 * twice if necessary: once to learn the name of the installed workload, and again with that workload's environment.
 */
import {
  distinct,
  type Finding,
  note,
  type OperatorNeeds,
  type Plan,
  type PodEnvironment,
  podEnvironment,
  saveSnapshot,
  SecretMask,
} from '@k8sop/operator/plan';
import type { Command, Output } from '../command.ts';
import { readableLine } from '../readable-line.ts';
import { HandlerProcess } from './handler-process.ts';
import { type PlanArguments, planUsage, readPlanArguments } from './plan-arguments.ts';
import { planMarkdown } from './plan-markdown.ts';
import { numberText, printable } from './plan-rows.ts';
import { openSource, type PlanSource } from './plan-source.ts';
import { planText } from './plan-text.ts';

const EXIT_INTERRUPTED = 130;
const signals = ['SIGINT', 'SIGTERM', 'SIGHUP'] as const;
/** What the manifests of every operator set. */
const defaultEnvironment = { NODE_ENV: 'production', POD_NAME: 'operator-0' };

export const planCommand: Command = {
  usage: planUsage,
  async run(args, output) {
    const options = readPlanArguments(args);
    const interrupt = new AbortController();
    const onSignal = (): void => interrupt.abort();
    for (const name of signals) process.once(name, onSignal);
    try {
      const plan = await makePlan(options, output, interrupt.signal);
      output.out(format(plan, options));
      if (!options.exitCode || !(plan.disruptive || plan.unknown)) return 0;
      return plan.disruptive && plan.unknown ? 5 : plan.disruptive ? 3 : 4;
    } catch (error) {
      if (!interrupt.signal.aborted) throw error;
      output.err('k8sop plan: interrupted; nothing was changed\n');
      return EXIT_INTERRUPTED;
    } finally {
      for (const name of signals) process.off(name, onSignal);
    }
  },
};

async function makePlan(options: PlanArguments, output: Output, signal: AbortSignal): Promise<Plan> {
  await using run = new PlanRun(options, output, signal);
  return await run.plan();
}

class PlanRun implements AsyncDisposable {
  readonly #options: PlanArguments;
  readonly #output: Output;
  readonly #signal: AbortSignal;
  readonly #mask = new SecretMask();
  #handlers: HandlerProcess | undefined;

  constructor(options: PlanArguments, output: Output, signal: AbortSignal) {
    this.#options = options;
    this.#output = output;
    this.#signal = signal;
  }

  async plan(): Promise<Plan> {
    const { horizonMs, logs } = this.#options;
    const { handlers, objects, ...request } = await this.#prepare();
    this.#show(`Loading ${numberText(objects.length)} objects`);
    return handlers.simulate(objects, { ...request, horizonMs, logs });
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#handlers?.[Symbol.asyncDispose]();
    this.#show('');
    const lines = this.#options.logs ? (this.#handlers?.output.split('\n') ?? []) : [];
    // Formatting decodes JSON, which may reveal a Secret value or a control character that was escaped.
    const readable = lines.filter(Boolean).flatMap((line) => this.#mask.text(readableLine(line)).split('\n'));
    for (const line of readable) this.#output.err(`${printable(line)}\n`);
  }

  /** Loads the operator and reads its objects. */
  async #prepare() {
    const { save, saveSecrets, env } = this.#options;
    const signal = this.#signal;
    const onPage = (kind: string, count: number): void => this.#show(`Reading ${kind}: ${numberText(count)}`);
    await using source = await openSource({ ...this.#options, onPage, signal });
    const { handlers, needs, pod } = await this.#loadOperator(source);
    const read = await source.snapshot(needs);
    const snapshot = { ...read, objects: [...distinct([...read.objects, ...(pod?.objects ?? [])])] };
    for (const object of snapshot.objects) this.#mask.addObject(object);
    if (save !== undefined) await saveSnapshot(save, snapshot, { secrets: saveSecrets, signal });
    const findings: Finding[] = [...(pod?.unresolved ?? [])].flatMap(([name, finding]) =>
      name in env ? [] : [finding],
    );
    const isUpgrade = needs.kinds.some((kind) => kind.primary && read.objects.some((one) => one.kind === kind.kind));
    if (pod === undefined && isUpgrade && Object.keys(env).length === 0) {
      const summary = `the operator's environment: found no workload ${needs.workload.name}; pass --name or --env`;
      findings.push(note('unknown', summary));
    }
    return { ...snapshot, handlers, findings };
  }

  async #loadOperator(
    source: PlanSource,
  ): Promise<{ handlers: HandlerProcess; needs: OperatorNeeds; pod?: PodEnvironment }> {
    const { name, namespace } = this.#options.deploy;
    // With --name, a module that throws without its environment is not loaded before that is known.
    const first = name === undefined ? await this.#load(undefined) : undefined;
    const workload = first?.needs.workload ?? { name: name ?? '', namespace: namespace ?? name ?? '' };
    const pod = await podEnvironment(source.find, { ...workload, anywhere: namespace === undefined });
    if (pod === undefined) return first ?? this.#load(undefined);
    for (const object of pod.objects) this.#mask.addObject(object);
    return { ...(await this.#load(pod)), pod };
  }

  async #load(pod: PodEnvironment | undefined): Promise<{ handlers: HandlerProcess; needs: OperatorNeeds }> {
    const { file, env, deploy, allowRead, horizonMs } = this.#options;
    await this.#handlers?.[Symbol.asyncDispose]();
    this.#show(`Loading ${file}`);
    const handlers = new HandlerProcess(
      {
        file,
        env: { ...defaultEnvironment, ...pod?.variables, ...env },
        deploy: pod === undefined ? deploy : { ...deploy, namespace: pod.namespace },
      },
      {
        allowRead,
        mask: this.#mask,
        onProgress: ({ reconciles, elapsedMs }) =>
          this.#show(
            `Simulating: ${Math.floor((100 * elapsedMs) / (horizonMs || 1))} %, ${numberText(reconciles)} reconciles`,
          ),
        signal: this.#signal,
      },
    );
    this.#handlers = handlers;
    const needs = await handlers.needs().catch((error: Error) => {
      const isThrown = pod === undefined && deploy.name === undefined && /^\S+:\d+/.test(error.message);
      const hint = isThrown ? "; if it needs its pod's environment, pass --name or --env" : '';
      throw new Error(error.message + hint, { cause: error });
    });
    return { handlers, needs };
  }

  /** Replaces the progress line on a terminal. */
  #show(progress: string): void {
    if (process.stderr.isTTY)
      this.#output.err(`\r\x1b[K${printable(progress).slice(0, (process.stderr.columns || 80) - 1)}`);
  }
}

function format(plan: Plan, { format: chosen, diff }: PlanArguments): string {
  if (chosen === 'json') return `${JSON.stringify(plan, undefined, 2)}\n`;
  if (chosen === 'markdown') return planMarkdown(plan, { diff });
  const { isTTY, columns } = process.stdout;
  return planText(plan, { diff, colour: isTTY && process.stdout.hasColors(), columns: columns || 120 });
}
