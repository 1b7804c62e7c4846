/**
 * Makes a plan. This process holds the user's credentials and changes nothing in the cluster. The user's module is loaded in a guarded process,
 * twice if necessary: once to learn the name of the installed workload, and again with that workload's environment.
 */
import { shellWord } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '@k8sop/builders';
import type { DeployOptions } from '@k8sop/operator';
import {
  distinct,
  environmentOf,
  type Finding,
  needsOfBoth,
  note,
  type OperatorNeeds,
  type Plan,
  type PodEnvironment,
  podEnvironment,
  saveSnapshot,
  SecretMask,
  serverDryRun,
  withoutBaseline,
} from '@k8sop/operator/internal/plan';
import { CommandError } from '../command-error.ts';
import type { Output } from '../command.ts';
import { variableList } from '../manifest-options.ts';
import { readableLine } from '../readable-line.ts';
import { isWorkload } from '../workload.ts';
import { HandlerProcess } from './handler-process.ts';
import type { PlanOptions } from './plan-arguments.ts';
import { numberText } from './plan-rows.ts';
import { printable, showProgress } from '../terminal.ts';
import { openSource, type PlanSource } from './plan-source.ts';
import { roundingWarnings } from './rounding-warnings.ts';

/** The variables that the manifests of every operator set. */
const defaultEnvironment = { NODE_ENV: 'production', POD_NAME: 'operator-0' };

/** Writes only progress and logs, to `output.err`. @throws Error with one line for the user; `signal.reason` */
export async function makePlan(options: PlanOptions, output: Output, signal: AbortSignal): Promise<Plan> {
  if (process.versions['pnp'] !== undefined) {
    const message =
      "Yarn's Plug'n'Play needs a worker, which the plan's guard blocks; set nodeLinker: node-modules in .yarnrc.yml, and run yarn install";
    throw new CommandError('PLAN_FAILED', message);
  }
  await using run = new PlanRun(options, output, signal);
  return await run.plan();
}

class PlanRun implements AsyncDisposable {
  readonly #options: PlanOptions;
  readonly #output: Output;
  readonly #signal: AbortSignal;
  readonly #mask = new SecretMask();
  #handlers: HandlerProcess | undefined;
  #baseline: HandlerProcess | undefined;

  constructor(options: PlanOptions, output: Output, signal: AbortSignal) {
    this.#options = options;
    this.#output = output;
    this.#signal = signal;
  }

  async plan(): Promise<Plan> {
    const { horizonMs, logs, harmless } = this.#options;
    const { handlers, objects, dryRun, ...input } = await this.#prepare();
    this.#show(`Loading ${numberText(objects.length)} objects`);
    const request = { ...input, horizonMs, harmless, logs, clusterFlags: clusterFlagsOf(this.#options) };
    if (this.#baseline === undefined) return handlers.simulate(objects, request, dryRun);
    const startMs = Date.now();
    const baseline = await this.#baseline.simulate([...objects], { ...request, startMs, logs: false }, dryRun);
    await this.#baseline[Symbol.asyncDispose]();
    return withoutBaseline(await handlers.simulate(objects, { ...request, startMs }, dryRun), baseline);
  }

  async [Symbol.asyncDispose](): Promise<void> {
    for (const child of [this.#baseline, this.#handlers]) await child?.[Symbol.asyncDispose]();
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
    const { handlers, needs, pod, installed } = await this.#loadOperator(source);
    const read = await source.snapshot(needsOfBoth(needs, await this.#loadBaseline(installed)));
    const snapshot = { ...read, objects: [...distinct([...read.objects, ...(pod?.objects ?? [])])] };
    for (const object of snapshot.objects) this.#mask.addObject(object);
    if (this.#options.from !== undefined) this.#warn(read.objects.flatMap(roundingWarnings));
    if (save !== undefined) await saveSnapshot(save, snapshot, { secrets: saveSecrets, signal });
    const findings: Finding[] = [...(pod?.unresolved ?? [])].flatMap(([name, finding]) =>
      name in env ? [] : [finding],
    );
    const isUpgrade = needs.kinds.some((kind) => kind.primary && read.objects.some((one) => one.kind === kind.kind));
    if (pod === undefined && isUpgrade && Object.keys(env).length === 0) {
      const summary = `the operator's environment: found no workload ${needs.workload.name}; pass --name or --env`;
      findings.push(note('unknown', summary));
    }
    const auth = this.#options.serverDryRun ? source.auth : undefined;
    return { ...snapshot, handlers, findings, dryRun: auth && serverDryRun(auth, needs.workload, signal) };
  }

  async #loadOperator(
    source: PlanSource,
  ): Promise<{ handlers: HandlerProcess; needs: OperatorNeeds; pod?: PodEnvironment; installed?: PodEnvironment }> {
    const { name, namespace } = this.#options.deploy;
    // With --name, a module that throws without its environment is not loaded before that is known.
    const first = name === undefined ? await this.#load(undefined) : undefined;
    const workload = first?.needs.workload ?? { name: name ?? '', namespace: namespace ?? name ?? '' };
    const { workload: next } = this.#options;
    const installed = await (next === undefined
      ? podEnvironment(source.find, { ...workload, anywhere: namespace === undefined })
      : environmentOf(next, source.find));
    if (installed === undefined) return first ?? this.#load(undefined);
    const pod = next === undefined ? await withConfiguredSources(installed, this.#options.deploy, source) : installed;
    for (const object of pod.objects) this.#mask.addObject(object);
    return { ...(await this.#load(pod)), pod, installed };
  }

  async #load(pod: PodEnvironment | undefined): Promise<{ handlers: HandlerProcess; needs: OperatorNeeds }> {
    const { file, env, deploy } = this.#options;
    await this.#handlers?.[Symbol.asyncDispose]();
    const handlers = this.#start(file, env, pod);
    this.#handlers = handlers;
    const needs = await handlers.needs().catch((error: Error) => {
      const isThrown = pod === undefined && deploy.name === undefined && /^\S+:\d+/.test(error.message);
      const hint = isThrown ? "; if it needs its pod's environment, pass --name or --env" : '';
      throw new CommandError('MODULE_INVALID', error.message + hint, { cause: error });
    });
    return { handlers, needs };
  }

  /** `--env` describes the new release, so the baseline gets only the variables that the installed pod has and the plan cannot read. */
  async #loadBaseline(pod: PodEnvironment | undefined): Promise<OperatorNeeds | undefined> {
    const { baseline, env } = this.#options;
    if (baseline === undefined) return undefined;
    const unresolved = Object.entries(env).filter(([name]) => pod?.unresolved.has(name));
    this.#baseline = this.#start(baseline, Object.fromEntries(unresolved), pod);
    return this.#baseline.needs().catch((error: Error) => {
      const hint = error.message.includes('this copy of') ? '; put it inside this project, without its own k8sop' : '';
      throw new CommandError('MODULE_INVALID', `--baseline: ${error.message}${hint}`, { cause: error });
    });
  }

  #start(file: string, env: PlanOptions['env'], pod: PodEnvironment | undefined): HandlerProcess {
    const { deploy, allowRead, horizonMs } = this.#options;
    this.#show(`Loading ${file}`);
    return new HandlerProcess(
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
  }

  #warn(warnings: readonly string[]): void {
    this.#show('');
    for (const text of warnings) this.#output.err(`k8sop plan: warning: ${printable(this.#mask.text(text))}\n`);
  }

  #show(progress: string): void {
    showProgress(progress, this.#output);
  }
}

function clusterFlagsOf({ kubeconfig, context }: PlanOptions): string {
  return Object.entries({ kubeconfig, context })
    .map(([name, value]) => (value === undefined ? '' : ` --${name} ${shellWord(value)}`))
    .join('');
}

/** The installed environment, with the Secrets and ConfigMaps that the configuration names for the next release. */
async function withConfiguredSources(
  installed: PodEnvironment,
  { env, envFrom }: DeployOptions,
  { find }: PlanSource,
): Promise<PodEnvironment> {
  const references = variableList(env).filter(({ valueFrom }) => valueFrom !== undefined);
  const workload = structuredClone((installed.objects as readonly KubeObject[]).find(isWorkload));
  if (workload === undefined || (references.length === 0 && envFrom === undefined)) return installed;
  for (const container of workload.spec.template.spec.containers) {
    Object.assign(container, { env: [...(container.env ?? []), ...references] }, envFrom && { envFrom });
  }
  const configured = await environmentOf(workload, find);
  return { ...configured, objects: [...installed.objects, ...configured.objects] };
}
