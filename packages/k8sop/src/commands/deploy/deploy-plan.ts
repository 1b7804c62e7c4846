/** The plan of a deploy, and the user's consent to it. */
import { createInterface } from 'node:readline/promises';
import type { KubeObject } from '@k8sop/builders';
import { note, type Plan, planOf } from '@k8sop/operator/plan';
import { messageOf, type Output } from '../command.ts';
import { actionWords, numberText, planRows } from '../plan/plan-rows.ts';
import { makePlan } from '../plan/plan-run.ts';
import { planText, terminalOptions } from '../plan/plan-text.ts';
import { type Cluster, keyOf, titleOf } from './cluster.ts';
import type { DeployArguments } from './deploy-arguments.ts';
import { type Installation, isConfiguration, type Release } from './installation.ts';

/** Omits the findings that the order of the rollout avoids. `others` are further installations of the operator. */
export async function planDeploy(
  args: DeployArguments,
  release: Release,
  installation: Installation,
  others: readonly KubeObject[],
  cluster: Cluster,
  output: Output,
): Promise<Plan> {
  const { workload } = release;
  const deploy = { ...args.manifests, ...keyOf(workload) };
  const unused = { from: undefined, save: undefined, saveSecrets: false, baseline: undefined, serverDryRun: false };
  const options = { ...args, ...unused, deploy, workload, env: {}, horizonMs: 600_000, logs: false };
  // A handler that ends the plan's process must not block a rollback.
  const plan = await makePlan(options, output, cluster.signal).catch((error: unknown) => {
    cluster.signal.throwIfAborted();
    const facts = { source: 'the cluster', read: { primaries: {}, children: 0, others: 0 }, horizonMs: 0 };
    return planOf(facts, [note('unknown', `no plan: ${messageOf(error).replace('--logs', 'k8sop plan --logs')}`)]);
  });
  const handled = new Set([...installation.dropped, ...installation.workloads].map(titleOf));
  const findings = plan.findings.filter(({ action, subject }) => {
    if (subject === undefined) return true;
    const title = titleOf({ ...subject, metadata: subject });
    return !handled.has(title) && !(action === 'creates' && isConfiguration(subject));
  });
  const beside = others.map((other) =>
    note(
      'unknown',
      `${titleOf(other)} would run beside this operator; unless they split the objects, as shards do, delete it first`,
    ),
  );
  return planOf(plan, [...findings, ...beside]);
}

/** Such as `changes 12 ConfigMaps; nothing disruptive`. */
export function summaryOf(plan: Plan): string {
  if (plan.disruptive || plan.unknown) {
    const [, ...table] = planText(plan, terminalOptions(false))
      .replace('Details: ', 'Details: k8sop plan ')
      .split('\n');
    return ['needs your consent', ...table].join('\n');
  }
  const rows = planRows({ ...plan, findings: plan.findings.map((finding) => ({ ...finding, summary: '' })) });
  const parts = rows.map(({ action, count = 0, kind }) => `${actionWords[action]} ${numberText(count)} ${kind}`);
  return parts.length === 0 ? 'no changes' : `${parts.join(', ')}; nothing disruptive`;
}

/** @throws Error unless the user agrees on a terminal */
export async function confirm(plan: Plan, signal: AbortSignal): Promise<void> {
  const what = `the plan is ${plan.disruptive ? 'disruptive' : 'partly unknown'}`;
  if (!process.stdin.isTTY || !process.stderr.isTTY)
    throw new Error(`${what}, so nothing was changed; pass --yes to deploy anyway`);
  const terminal = createInterface({ input: process.stdin, output: process.stderr, terminal: false });
  const closed = new Promise<string>((resolve) => terminal.once('close', () => resolve('')));
  const answer = await Promise.race([terminal.question('Deploy anyway? [y/N] ', { signal }), closed]).finally(() =>
    terminal.close(),
  );
  if (!/^y(es)?$/i.test(answer.trim())) throw new Error(`${what}; nothing was changed`);
}
