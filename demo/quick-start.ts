/**
 * The quick start demo: an API server, a custom resource, and the operator that reconciles it.
 *
 *     npm run demo                    runs the scenario, then stays up for your own kubectl
 *     npm run demo -- --once          exits after the scenario: 0, or 1 if a step failed or hung
 *     npm run demo -- --once --json   the same, and stdout ends in one JSON line
 */
import { mkdtempSync, rmSync } from 'node:fs';
import { rm, writeFile } from 'node:fs/promises';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { type ApiServer, startApiServer } from '@k8sop/apiserver';
import { WebApp } from 'webapp-operator/src/operator.ts';
import { ApiClient, type Thing } from '../packages/tools/apiserver/test/harness/api-client.ts';
import { endOfExperiment } from '../e2e/harness/end-of-experiment.ts';
import { Replica } from '../e2e/harness/replica.ts';
import { planNextRelease } from './plan-next-release.ts';
import { StepError, Storyteller } from '../e2e/harness/storyteller.ts';
import { hangLimitMs } from './hang-limit.ts';

const token = 'demo-token';
const webapps = '/apis/example.com/v1/namespaces/default/webapps';
const deployments = '/apis/apps/v1/namespaces/default/deployments';
const services = '/api/v1/namespaces/default/services';
const crds = '/apis/apiextensions.k8s.io/v1/customresourcedefinitions';

let starting: Promise<ApiServer> | undefined;
let cluster: ApiClient | undefined;
let operator: Replica | undefined;
let failure: StepError | undefined;

const options = readOptions();
const over = endOfExperiment(leave); // before there is anything to remove
const scratch = mkdtempSync(join(tmpdir(), 'k8sop-demo-'));
for (const stream of [process.stdout, process.stderr]) stream.on('error', leave); // the terminal or pipe is gone
const steps: { readonly name: string; readonly ms: number }[] = [];
const storyteller = new Storyteller((line) => (options.json ? console.error : console.log)(line), hangLimitMs, over);

try {
  await runScenario();
  if (!options.once) await stayUp();
} catch (error) {
  if (!(error instanceof StepError)) throw error;
  if (!over.aborted) failure = error;
} finally {
  if (failure) operator?.signal('SIGKILL');
  else await operator?.stop();
  const api = await starting?.catch(() => undefined); // an interrupted start would continue and keep the process alive
  await cluster?.[Symbol.asyncDispose]();
  await api?.stop();
  await rm(scratch, { recursive: true, force: true, maxRetries: 3 });
}
report();

async function runScenario(): Promise<void> {
  storyteller.say('\nk8sop: a Kubernetes API server, an operator, and a story\n');
  await step('server', startServer);
  await step('crd', installCrd);
  await step('operator', launchOperator);
  await step('create', createTwoWebApps);
  await step('edit', editOne);
  await showLogLine('default/shop', 'its spec changed');
  await step('self-heal', deleteChild);
  await showLogLine('default/hello', 'Deployment hello was deleted');
  await step('delete', deleteOne);
  let plan = '';
  await step('plan', async () => {
    plan = await planNextRelease(join(scratch, 'kubeconfig'), over);
    return 'k8sop plan shows what the next release of the operator would do';
  });
  storyteller.say(`\n${plan.replaceAll(/^(?=.)/gm, '    ')}`);
  if (options.once) await step('stop', stopOperator);
}

/** Prints a step with the time that it took, and records it for `--json`. */
async function step(name: string, happens: () => Promise<string>): Promise<void> {
  await storyteller.step(name, async () => {
    const fromMs = performance.now();
    const tells = await happens();
    const ms = Math.round((performance.now() - fromMs) * 10) / 10;
    steps.push({ name, ms });
    return { tells, ms };
  });
}

/** Prints the part of the operator's log line that says why it reconciled `key`, and what it changed. */
async function showLogLine(key: string, trigger: string): Promise<void> {
  await storyteller.step('log', async () => {
    const line = await operator?.logged((one) => one['key'] === key && String(one['triggers']).includes(trigger));
    return { tells: JSON.stringify(line, ['triggers', 'changes']) };
  });
}

async function startServer(): Promise<string> {
  starting = startApiServer({ workloads: true, tokens: { [token]: { name: 'demo', groups: ['system:masters'] } } });
  const api = await starting;
  cluster = new ApiClient({ url: api.url, ca: api.ca, token }, over);
  await writeFile(join(scratch, 'kubeconfig'), api.kubeconfig('demo'), { mode: 0o600 });
  return `a Kubernetes API server listens at ${api.url}`;
}

async function installCrd(): Promise<string> {
  await inCluster().create(crds, WebApp.crd());
  await inCluster().until(crds, (byName) => established(byName.get('webapps.example.com')));
  return 'the CRD of the kind WebApp is established';
}

async function launchOperator(): Promise<string> {
  const command = [join(import.meta.dirname, '../apps/webapp-operator/src/main.ts')];
  operator = new Replica({
    ordinal: 0,
    command,
    env: { KUBECONFIG: join(scratch, 'kubeconfig'), K8SOP_PROBE_PORT: '0' },
    logLimitMs: hangLimitMs,
  });
  operator.start();
  await operator.leads();
  return `process ${operator.pid} watches WebApps; its only input is a kubeconfig`;
}

async function createTwoWebApps(): Promise<string> {
  await inCluster().create(webapps, WebApp.manifest('hello', { spec: { image: 'nginx:1.29', replicas: 1 } }));
  await inCluster().create(webapps, WebApp.manifest('shop', { spec: { image: 'shop:2.0', replicas: 2 } }));
  const both = (byName: ReadonlyMap<string, Thing>): boolean => byName.has('hello') && byName.has('shop');
  await inCluster().until(deployments, (byName) => both(byName) && [...byName.values()].every(available));
  await inCluster().until(services, both);
  await inCluster().until(webapps, (byName) => both(byName) && [...byName.values()].every(reported));
  return 'WebApps hello and shop are reconciled: ready Deployments, Services and a status';
}

async function editOne(): Promise<string> {
  await inCluster().patch(`${webapps}/shop`, { spec: { replicas: 5 } });
  await inCluster().until(deployments, (byName) => replicasOf(byName.get('shop')) === 5);
  return 'shop was edited from 2 to 5 replicas; the operator scaled its Deployment';
}

async function deleteChild(): Promise<string> {
  const before = await inCluster().until(deployments, (byName) => byName.has('hello'));
  const uid = before.get('hello')?.metadata.uid;
  await inCluster().delete(`${deployments}/hello`);
  await inCluster().until(deployments, (byName) => byName.has('hello') && byName.get('hello')?.metadata.uid !== uid);
  return 'Deployment hello was deleted by hand; the operator recreated it';
}

async function deleteOne(): Promise<string> {
  await inCluster().delete(`${webapps}/shop`);
  await inCluster().until(webapps, gone('shop'));
  await inCluster().until(deployments, gone('shop'));
  await inCluster().until(services, gone('shop'));
  return 'WebApp shop was deleted: its finalizer ran, its children were garbage-collected';
}

async function stopOperator(): Promise<string> {
  const code = (await operator?.stop())?.code;
  if (code !== 0) throw new Error(`the operator exited with code ${code}`);
  return 'the operator shut down gracefully on SIGTERM and exited with 0';
}

async function stayUp(): Promise<void> {
  storyteller.say(`\nServer and operator stay up until Ctrl-C. Look around with your own kubectl:\n`);
  storyteller.say(`  export KUBECONFIG=${join(scratch, 'kubeconfig')}`);
  storyteller.say('  kubectl get webapps,deployments,pods,services');
  storyteller.say('  kubectl delete service hello && kubectl get services --watch\n');
  console.log(`KUBECONFIG=${join(scratch, 'kubeconfig')}`);
  if (!over.aborted) await new Promise((resolve) => over.addEventListener('abort', resolve, { once: true }));
}

function report(): void {
  if (failure) {
    console.error(`\nstep "${failure.step}" failed: ${failure.message}\n`);
    if (operator) console.error(`The operator's last lines:\n${operator.tail}\n`);
    if (options.json) console.log(JSON.stringify({ ok: false, steps, failed: failure.step, error: failure.message }));
    process.exitCode = 1;
  } else if (over.aborted && options.once) {
    if (options.json) console.log(JSON.stringify({ ok: false, steps, failed: '', error: 'interrupted' }));
    process.exitCode = 1;
  } else if (options.json) {
    console.log(JSON.stringify({ ok: true, steps }));
  }
}

function inCluster(): ApiClient {
  if (!cluster) throw new Error('the server has not started');
  return cluster;
}

function established(crd: Thing | undefined): boolean {
  const conditions = (crd?.status as { conditions?: { type: string; status: string }[] } | undefined)?.conditions;
  return conditions?.some(({ type, status }) => type === 'Established' && status === 'True') === true;
}

function reported(webapp: Thing): boolean {
  return webapp.status !== undefined;
}

function available(deployment: Thing): boolean {
  return (
    (deployment.status as { availableReplicas?: number } | undefined)?.availableReplicas === replicasOf(deployment)
  );
}

function replicasOf(deployment: Thing | undefined): number | undefined {
  return (deployment?.spec as { replicas?: number } | undefined)?.replicas;
}

function gone(name: string): (byName: ReadonlyMap<string, Thing>) => boolean {
  return (byName) => !byName.has(name);
}

function readOptions(): { once: boolean; json: boolean } {
  try {
    const { values } = parseArgs({ options: { once: { type: 'boolean' }, json: { type: 'boolean' } } });
    return { once: values.once === true || values.json === true, json: values.json === true };
  } catch (error) {
    console.error(`demo: ${(error as Error).message}; usage: npm run demo -- [--once] [--json]`);
    process.exit(2);
  }
}

/** Exits immediately. */
function leave(): never {
  operator?.signal('SIGKILL');
  rmSync(scratch, { recursive: true, force: true });
  process.exit(1);
}
