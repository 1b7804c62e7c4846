/** What a deploy shows before it writes, and the user's consent to it. */
import { isDeepStrictEqual } from 'node:util';
import type { KubeObject } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import {
  fieldChanges,
  type Finding,
  isDisruptive,
  note,
  type OperatorNeeds,
  type Plan,
  planOf,
  replicatedReason,
} from '@k8sop/operator/internal/plan';
import { isStatusError } from '@k8sop/runtime';
import { CommandError } from '../../command-error.ts';
import { messageOf, type Output } from '../../command.ts';
import { actionWords, notSimulated, numberText, planRows } from '../../plan/plan-rows.ts';
import { makePlan } from '../../plan/plan-run.ts';
import { planTable, terminalOptions } from '../../plan/plan-text.ts';
import { ask } from '../../terminal.ts';
import { isWorkload, type Workload } from '../../workload.ts';
import { type Cluster, keyOf, titleOf } from '../cluster.ts';
import type { DeployArguments } from './deploy-arguments.ts';
import { isConfiguration, nameOf, otherInstallations } from '../installation.ts';
import type { Rollout } from '../preflight.ts';
import type { Crd } from '../refusals.ts';
import { adoptsPods } from '../rollout-steps.ts';
import { workloadChanges } from './workload-changes.ts';

/** Resolves with whether it made a plan or asked, either of which may take long. @throws CommandError `DEPLOY_NEEDS_CONSENT` */
export async function reviewRollout(
  rollout: Rollout,
  needed: OperatorNeeds['kinds'],
  args: DeployArguments,
  cluster: Cluster,
  output: Output,
): Promise<boolean> {
  const { installation, changed } = rollout;
  const { print } = cluster.session;
  const isScaling = onlyScales(rollout);
  // Fewer replicas are a lost setting if the settings no longer name a number.
  const isChosen = isScaling && args.manifests.replicas !== undefined;
  const changes = workloadChanges(rollout).map((change) => (isChosen ? { ...change, isLoss: false } : change));
  const lines = new Set(changes.map(({ text, isLoss }) => (isLoss ? `${text} (lost setting)` : text)));
  for (const [index, line] of [...lines].entries()) print(index === 0 ? 'workload' : '', line);

  const others = await sharingFindings(rollout, cluster);
  const installed = [...installation.workloads, ...[...installation.current.values()].filter(isCrd)];
  const needsPlan = changed.size > 0 && !isScaling && (installed.length > 0 || (await hasObjects(needed, cluster)));
  const plan = needsPlan ? await planDeploy(args, rollout, others, cluster, output) : undefined;
  if (plan !== undefined) {
    print('plan', summaryOf(plan));
    for (const line of notSimulated(plan)) print('', line);
  }

  const kinds = [
    ...(changes.some(({ isLoss }) => isLoss) ? ['lost-settings'] : []),
    ...(plan?.findings ?? [])
      .filter(({ action }) => isDisruptive(action) || action === 'unknown')
      .map(({ action, summary }) => (action === 'unknown' && summary === replicatedReason ? 'replicated' : action)),
  ];
  const accepted = args.accept.flatMap((kind) => (kind === 'unknown' ? [kind, 'replicated'] : kind));
  const open = [...new Set(kinds)].filter((kind) => !args.yes && !accepted.includes(kind));
  if (open.length === 0) return plan !== undefined;
  if (await ask('Deploy anyway?', cluster.signal)) return true;
  const isUnknown = open.every((kind) => kind === 'unknown' || kind === 'replicated');
  const harm = open.join() === 'lost-settings' ? 'the release loses a setting' : 'the release is disruptive';
  const what = isUnknown ? 'the plan is partly unknown' : harm;
  const keep = open.includes('lost-settings') ? 'to keep a lost setting, put it into k8sop.config.ts; ' : '';
  const message = `${what}, so nothing was changed; ${keep}to deploy anyway, pass --accept ${open.join()} or --yes`;
  throw new CommandError('DEPLOY_NEEDS_CONSENT', message);
}

/** Whether a reconciled kind has objects. One that cannot be listed counts, so that the plan reports the cause. */
async function hasObjects(needed: OperatorNeeds['kinds'], cluster: Cluster): Promise<boolean> {
  const lists = needed
    .filter(({ primary }) => primary)
    .flatMap((kind) =>
      (kind.namespaces.length === 0 ? [{}] : kind.namespaces.map((namespace) => ({ namespace }))).map((scope) =>
        cluster
          .request((options) => cluster.client.listPage(kind, { ...scope, limit: 1, ...options }))
          .then(
            ({ items }) => items.length > 0,
            (error: unknown) => !isStatusError(error, 404),
          ),
      ),
    );
  return (await Promise.all(lists)).includes(true);
}

/** Whether the same pods continue in another number. Between one and several, a Deployment also changes its budget and its spread. */
function onlyScales({ release: { workload }, installation, changed, results }: Rollout): boolean {
  const [before, after] = [installation.current, results].map((all) => all.get(titleOf(workload)));
  if (!before || !after || !isWorkload(before) || !isWorkload(after)) return false;
  const podOf = ({ spec: { template } }: Workload): object => ({
    ...template,
    spec: { ...template.spec, topologySpreadConstraints: undefined },
  });
  const scaled = [workload, { ...workload, kind: 'PodDisruptionBudget' }].map(titleOf);
  return (
    before.spec.replicas !== after.spec.replicas &&
    isDeepStrictEqual(podOf(before), podOf(after)) &&
    [...changed, ...installation.dropped.map(titleOf)].every((title) => scaled.includes(title))
  );
}

/** Omits the findings that the order of the rollout avoids. `others` are those about further installations. */
async function planDeploy(
  args: DeployArguments,
  { release: { workload }, installation }: Rollout,
  others: readonly Finding[],
  cluster: Cluster,
  output: Output,
): Promise<Plan> {
  const deploy = { ...args.manifests, ...keyOf(workload) };
  const unused = { from: undefined, save: undefined, saveSecrets: false, baseline: undefined, serverDryRun: false };
  const options = { ...args, ...unused, deploy, workload, env: {}, horizonMs: 600_000, logs: false };
  // A handler that ends the plan's process must not block a rollback.
  const plan = await makePlan(options, output, cluster.signal).catch((error: unknown) => {
    cluster.signal.throwIfAborted();
    const facts = { source: 'the cluster', read: { primaries: {}, children: 0, others: 0 }, horizonMs: 0 };
    return planOf(facts, [note('unknown', `no plan: ${messageOf(error)}`)]);
  });
  const handled = new Set([...installation.dropped, ...installation.workloads].map(titleOf));
  const findings = plan.findings.filter(({ action, subject }) => {
    if (subject === undefined) return true;
    const title = titleOf({ ...subject, metadata: subject });
    return !handled.has(title) && !(action === 'creates' && isConfiguration(subject));
  });
  return planOf(plan, [...findings, ...others]);
}

/** A first install may duplicate another installation. A later release may remove from a CRD what that installation needs. */
async function sharingFindings({ release, installation, results }: Rollout, cluster: Cluster): Promise<Finding[]> {
  const isFirst = installation.workloads.length === 0 && !adoptsPods(release, installation);
  const crds = [...installation.current.values()].filter(
    (installed) => isCrd(installed) && (isFirst || narrows(results.get(titleOf(installed)), installed)),
  );
  return (await otherInstallations(release.workload, crds, cluster)).map((other) => {
    const effect = isFirst
      ? `if it is this operator under an old name, remove it with ${cluster.k8sop(['uninstall'], nameOf(other))}`
      : 'this release removes a field or a version that it may need';
    return note('unknown', `${titleOf(other)} uses the same CRD; ${effect}`);
  });
}

/** `next` is undefined if the release removes the conversion. */
function narrows(next: KubeObject | undefined, installed: KubeObject): boolean {
  const [before, after] = [installed, next].map((crd) => (crd as Crd | undefined)?.spec.versions ?? []);
  return fieldChanges(before, after).some(
    ({ path, after: value }) =>
      (value === undefined && /^\[\w+\]$|\.(properties|subresources)(\.\w+)?$/.test(path)) ||
      (path.endsWith('].served') && value === false),
  );
}

/** Such as `changes 12 ConfigMaps; nothing disruptive`. */
function summaryOf(plan: Plan): string {
  if (plan.disruptive || plan.unknown) {
    const title = `${plan.disruptive ? 'disruptive' : 'partly unknown'}; k8sop plan --diff has the details`;
    return [title, ...planTable(plan, terminalOptions(false))].join('\n');
  }
  const rows = planRows({ ...plan, findings: plan.findings.map((finding) => ({ ...finding, summary: '' })) });
  const parts = rows.map(({ action, count = 0, kind }) => `${actionWords[action]} ${numberText(count)} ${kind}`);
  if (parts.length > 0) return `${parts.join(', ')}; nothing disruptive`;
  return plan.partlySimulated === undefined ? 'no changes to the objects that the operator manages' : 'no changes seen';
}
