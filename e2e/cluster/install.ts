/**
 * One install of an operator of `operators/`. Its namespace, workload and webhook configurations are called `name`, its API group is
 * `name.example.com`, and its objects are in the namespace `name-objects`. So scenarios can run concurrently.
 */
import { randomBytes } from 'node:crypto';
import { glob, mkdtemp, readFile, writeFile } from 'node:fs/promises';
import { join } from 'node:path';
import { text } from 'node:stream/consumers';
import type { Build, Cluster } from './cluster.ts';
import { limitSeconds, until } from './shell.ts';

export interface Pod {
  readonly metadata: { readonly name: string; readonly uid: string; readonly deletionTimestamp?: string };
  readonly spec: { readonly nodeName?: string };
  readonly status: {
    readonly conditions?: readonly { readonly type: string; readonly status: string }[];
    readonly containerStatuses?: readonly { readonly containerID?: string; readonly restartCount: number }[];
  };
}

/** What a scenario has measured, for the last line of the output. */
export interface Figures {
  /** From the first apply to the end of `kubectl rollout status`. */
  installSeconds?: number;
  /** From the first apply to the first log line of a leader. */
  firstLeaderMs?: number;
  /** The longest time between one leader's last write and the next leader's first. */
  failoverMs?: number;
  /** The median time from a leader's SIGKILL to the next write. */
  crashToWriteMs?: number;
  /** From the loss of a node until Kubernetes marks it as unreachable. */
  noticedMs?: number;
  /** From the fault until the last failed webhook request was sent. */
  webhooksFailMs?: number;
}

export function isReady({ metadata, status }: Pod): boolean {
  const ready = status.conditions?.find(({ type }) => type === 'Ready');
  return ready?.status === 'True' && metadata.deletionTimestamp === undefined;
}

/** The only edit of the generated manifests: the pods of all concurrent scenarios must fit on one small node. */
export function withLowCpuRequest(yaml: string): string {
  return yaml.replaceAll(/(?<=\bcpu\W{1,6})(100|250)m\b/g, '10m');
}

export class Install implements AsyncDisposable {
  readonly cluster: Cluster;
  readonly name: string;
  readonly objectNamespace: string;
  /** The next `manifests()` uses these three. `OPERATOR` names the module. */
  readonly env: Record<string, string>;
  flags: readonly string[] = [];
  build: Build;
  /** Added to the project's `k8sop.config.ts`. */
  readonly settings: Record<string, unknown> = {};
  /** Printed with the scenario's result. */
  readonly notes: string[] = [];
  readonly figures: Figures = {};

  constructor(cluster: Cluster, scenario: string) {
    this.cluster = cluster;
    this.name = `${scenario}-${randomBytes(2).toString('hex')}`;
    this.objectNamespace = `${this.name}-objects`;
    this.env = { OPERATOR: 'database', NAME: this.name };
    this.build = cluster.options.current;
  }

  /** Creates both namespaces, with Pod Security `restricted`. */
  async createNamespaces(): Promise<void> {
    const labels = { 'pod-security.kubernetes.io/enforce': 'restricted' };
    const names = [this.name, this.objectNamespace];
    await this.cluster.apply(
      names.map((name) => ({ apiVersion: 'v1', kind: 'Namespace', metadata: { name, labels } })),
    );
  }

  /** Runs a command of the project's `k8sop` on the operator's module. */
  k8sop(command: string, ...args: readonly string[]): Promise<string> {
    const module = `src/operators/${this.env['OPERATOR']}.ts`;
    const options = { cwd: this.build.project, env: { ...this.env, SETTINGS: JSON.stringify(this.settings) } };
    return this.cluster.run(['node_modules/.bin/k8sop', command, module, ...args], options);
  }

  async manifests(...flags: readonly string[]): Promise<string> {
    return withLowCpuRequest(await this.k8sop('manifests', ...this.#options(), ...flags));
  }

  /** Runs `k8sop deploy` with the image that the nodes have. `--yes`, because a plan cannot predict `ctx.replicated`. */
  deploy(...flags: readonly string[]): Promise<string> {
    return this.k8sop('deploy', ...this.#options(), '--no-build', '--yes', ...flags);
  }

  uninstall(): Promise<string> {
    return this.k8sop('uninstall', ...this.#envFlags(), '--yes');
  }

  /** Adds `env` to the environment, and applies the manifests with kubectl. */
  async apply(env: Readonly<Record<string, string>> = {}): Promise<void> {
    Object.assign(this.env, env);
    await this.cluster.apply(await this.manifests());
  }

  /** Writes the chart into a new folder, and returns that. */
  async chart(): Promise<string> {
    const folder = await mkdtemp(join(this.cluster.scratch, 'chart-'));
    await this.manifests('--helm', folder);
    for await (const file of glob(join(folder, '**/*.{yaml,tpl}')))
      await writeFile(file, withLowCpuRequest(await readFile(file, 'utf8')));
    return folder;
  }

  helm(command: string, ...args: readonly string[]): Promise<string> {
    return this.cluster.run(['helm', command, this.name, ...args, '--namespace', this.name]);
  }

  kubectl(...args: readonly string[]): Promise<string> {
    return this.cluster.kubectl('--namespace', this.name, ...args);
  }

  /** Runs commands of the manual for this install, until one fails. */
  paste(commands: string, cwd: string = this.cluster.scratch): Promise<string> {
    const inNamespace = `kubectl() { command kubectl --namespace ${this.name} "$@"; }`;
    const script = `${inNamespace}\n${commands.replaceAll(/my-operator|\bNAME\b/g, this.name)}`;
    return this.cluster.run(['timeout', `${limitSeconds}`, 'bash', '-eo', 'pipefail', '-c', script], { cwd });
  }

  /** `deployment.apps/NAME` or `statefulset.apps/NAME`. */
  async workload(): Promise<string> {
    return (await this.kubectl('get', 'deployments,statefulsets', '--output', 'name')).trim();
  }

  /** Returns as soon as `kubectl rollout status` succeeds. */
  async rolledOut(): Promise<void> {
    await this.kubectl('rollout', 'status', await this.workload(), `--timeout=${limitSeconds}s`);
  }

  async pods(): Promise<readonly Pod[]> {
    return (await this.cluster.json<{ items: Pod[] }>('GET', `/api/v1/namespaces/${this.name}/pods`)).items;
  }

  /** Waits until exactly that many pods exist, and all are ready. */
  async settled(count: number): Promise<void> {
    await this.until(`exactly ${count} pods exist and are ready`, async () => {
      const pods = await this.pods();
      return pods.length === count && pods.every(isReady);
    });
  }

  /** The log of the pod's current container. */
  async log(pod: string): Promise<string> {
    return await text(await this.cluster.send('GET', `/api/v1/namespaces/${this.name}/pods/${pod}/log`));
  }

  /** Kills the pod's process, and waits until the kubelet has restarted it. */
  async crash(name: string): Promise<void> {
    const container = () => this.#container(name);
    const { restartCount = 0 } = (await container()) ?? {};
    if (this.cluster.options.node !== undefined) await this.signal(name, 'KILL');
    // Only the node can send SIGKILL to PID 1. On SIGUSR2 the operator exits without any cleanup, which also ends this command.
    else await this.kubectl('exec', name, '--', 'node', '-e', 'process.kill(1, "SIGUSR2")').catch(() => {});
    await this.until(`${name} has restarted`, async () => ((await container())?.restartCount ?? 0) > restartCount);
  }

  /** Sends a signal to the pod's process, from its node. */
  async signal(name: string, signal: 'KILL' | 'STOP'): Promise<void> {
    const { node } = this.cluster.options;
    if (node === undefined) throw new Error('only a scenario on our own node can send a signal');
    const { containerID = '' } = (await this.#container(name)) ?? {};
    await node.asRoot('ctr', '-n', 'k8s.io', 'tasks', 'kill', '-s', signal, containerID.replace(/.*\//, ''));
  }

  async #container(name: string) {
    return (await this.pods()).find(({ metadata }) => metadata.name === name)?.status.containerStatuses?.[0];
  }

  until<T>(what: string, check: () => T | Promise<T>): ReturnType<typeof until<T>> {
    return until(what, check, this.cluster.options.signal);
  }

  /** The pods, their last log lines and the warning events, for the report of a failure. */
  async describe(): Promise<string> {
    const commands = [
      ['get', 'pods,persistentvolumeclaims', '--output=wide'],
      ['get', 'events', '--field-selector=type=Warning'],
      ['logs', `--selector=app=${this.name}`, '--prefix', '--tail=15', '--max-log-requests=10'],
    ];
    const outputs = await Promise.all(commands.map((args) => this.kubectl(...args).catch(String)));
    return outputs
      .join('\n')
      .replaceAll(`${this.name}-`, '')
      .replaceAll(/(?<=^.{400}).+/gm, '…');
  }

  /** Removes everything, also after a failure or Ctrl-C. */
  async [Symbol.asyncDispose](): Promise<void> {
    const signal = AbortSignal.timeout(limitSeconds * 1_000);
    const kubectl = (...args: string[]): Promise<string> => this.cluster.run(['kubectl', ...args], { signal });
    const kinds = 'validatingwebhookconfigurations,mutatingwebhookconfigurations,validatingadmissionpolicies';
    const all = await kubectl(
      'get',
      `${kinds},validatingadmissionpolicybindings,clusterroles,clusterrolebindings,crds,namespaces`,
      '--output=name',
    );
    const own = all.split('\n').filter((name) => name.includes(this.name));
    // Without the operator, the objects can only be deleted if they need no conversion and have no finalizer.
    const unconverted = '{"spec":{"conversion":{"strategy":"None","webhook":null}}}';
    const finalized = '{range .items[?(@.metadata.finalizers)]}{.metadata.name} -n {.metadata.namespace}{"\\n"}{end}';
    for (const crd of own.filter((name) => name.startsWith('customresourcedefinition'))) {
      const resource = crd.replace(/.*\//, '');
      await kubectl('patch', crd, '--type=merge', '--patch', unconverted);
      await kubectl('delete', resource, '--all', '--all-namespaces', '--wait=false');
      const blocked = await kubectl('get', resource, '--all-namespaces', `--output=jsonpath=${finalized}`);
      for (const object of blocked.split('\n').filter(Boolean)) {
        const patch = ['--type=merge', '--patch={"metadata":{"finalizers":null}}'];
        await kubectl('patch', resource, ...object.split(' '), ...patch).catch(() => {}); // the operator was first
      }
    }
    if (own.length > 0) await kubectl('delete', '--wait=false', '--ignore-not-found', ...own);
  }

  #options(): readonly string[] {
    return ['--image', this.build.image, ...this.#envFlags(), ...this.flags];
  }

  #envFlags(): readonly string[] {
    return Object.entries(this.env).map(([name, value]) => `--env=${name}=${value}`);
  }
}
