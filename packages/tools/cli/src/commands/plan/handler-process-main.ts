/** The program of the guarded process: loads the user's module, reports what it needs, and simulates the objects that it receives. */
import { on } from 'node:events';
import { loadOperator, stopInterceptingRuns } from '@k8sop/builders/command';
import type { DeployOptions } from '@k8sop/operator';
import {
  type DryRun,
  type DryRunResult,
  type Finding,
  note,
  openDefaultLogger,
  type OperatorNeeds,
  operatorNeeds,
  type Plan,
  SecretMask,
  simulate,
  type Snapshot,
  Unknowns,
  type WriteRequest,
} from '@k8sop/operator/internal/plan';
import { type KubeObject } from '@k8sop/runtime';
import { currentReconcile } from '@k8sop/runtime/internal';
import type { Command } from '../command.ts';
import { guardNetwork, isBlockedCall } from './network-guard.ts';
import { guardPermissions, reportsDenials } from './permission-guard.ts';

export interface LoadRequest {
  readonly file: string;
  readonly env: Readonly<Record<string, string>>;
  readonly deploy: DeployOptions;
}

export interface SimulateRequest extends Omit<Snapshot, 'objects'> {
  readonly horizonMs: number;
  readonly findings: readonly Finding[];
  readonly harmless: readonly string[];
  readonly clusterFlags: string;
  readonly startMs?: number;
  /** The command sends dry runs for this process. */
  readonly asksServer: boolean;
  readonly logs: boolean;
}

export interface Progress {
  readonly reconciles: number;
  readonly elapsedMs: number;
}

/** In this order. */
export type Request =
  | { readonly load: LoadRequest }
  | { readonly objects: readonly KubeObject[] }
  | { readonly simulate: SimulateRequest }
  | { readonly results: readonly DryRunResult[] };

export type Reply =
  | { readonly needs: OperatorNeeds }
  /** Also shows that the process is alive. */
  | { readonly progress: Progress }
  /** The values of the Secrets that the operator wrote, in base64. */
  | { readonly secrets: readonly string[] }
  /** For the server dry run. */
  | { readonly writes: readonly WriteRequest[] }
  | { readonly plan: Plan }
  | { readonly failed: string };

const progressEveryMs = 100;

export const planHandlersCommand: Command = {
  usage: 'A part of k8sop plan.\n',
  async run() {
    const requests = on(process, 'message');
    const next = async (): Promise<Request> => (await requests.next()).value?.[0] as Request;
    const reply = (message: Reply): void => void process.send?.(message);
    process.once('disconnect', () => process.exit(1)); // the command was killed
    const noDenialReports = `Node ${process.version} does not report blocked files, processes and workers; use the latest Node 24`;
    const ofGuard = reportsDenials() ? [] : [note('unknown', noDenialReports)];
    const unknowns = new Unknowns();
    // Only a reconcile has a `ctx`.
    const advice = (): string => (currentReconcile() === undefined ? '' : '; skip the call if ctx.planning is true');
    guardNetwork((call) => unknowns.add(`blocked: ${call}${advice()}`));
    guardPermissions((call) => unknowns.add(`blocked: ${call}`));
    const dryRun: DryRun = async (writes) => {
      reply({ writes });
      return ((await next()) as { readonly results: readonly DryRunResult[] }).results;
    };
    const mask = new SecretMask();
    try {
      const { load } = (await next()) as { readonly load: LoadRequest };
      Object.assign(process.env, load.env);
      const operator = await loadOperator(load.file);
      stopInterceptingRuns();
      // A socket without an error listener must not end the plan.
      process.on('uncaughtException', (error) => {
        if (!isBlockedCall(error)) unknowns.add(`uncaught exception, which would end the operator: ${String(error)}`);
      });
      reply({ needs: await operatorNeeds(operator, load.deploy) });

      const objects: KubeObject[] = [];
      let request = await next();
      for (; 'objects' in request; request = await next()) objects.push(...request.objects);
      const { source, coverage, serverVersion, findings, asksServer, logs, ...settings } = (
        request as { simulate: SimulateRequest }
      ).simulate;
      for (const object of objects) mask.addObject(object);
      const knownSecrets = mask.values.length;
      const plan = await simulate(
        operator,
        { source, coverage, serverVersion, objects },
        {
          ...settings,
          findings: [...findings, ...ofGuard],
          dryRun: asksServer ? dryRun : undefined,
          unknowns,
          mask,
          deploy: load.deploy,
          ...(logs ? { logger: openDefaultLogger(load.env['K8SOP_LOG_LEVEL'] ?? 'info') } : {}),
          onProgress: throttled((progress) => reply({ progress })),
        },
      ).finally(() => reply({ secrets: mask.values.slice(knownSecrets) }));
      await new Promise((flushed) => process.stdout.write('', flushed));
      reply({ plan });
    } catch (error) {
      reply({ failed: error instanceof Error ? error.message : String(error) });
    }
    await next(); // the command ends this process when it has received everything
  },
};

function throttled(report: (progress: Progress) => void): (progress: Progress) => void {
  let nextMs = 0;
  return (progress) => {
    if (performance.now() < nextMs) return;
    nextMs = performance.now() + progressEveryMs;
    report(progress);
  };
}
