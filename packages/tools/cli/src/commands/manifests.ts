/** `k8sop manifests`: prints what deploys an operator, or writes it to files or as a Helm chart. */
import { stat } from 'node:fs/promises';
import { printManifests } from '@k8sop/builders/internal/command';
import type { DeployOptions } from '@k8sop/operator';
import { forbiddenCallWarnings } from './permission-check.ts';
import { type Command, readArguments, UsageError } from './command.ts';
import { withInventory } from './installation/inventory.ts';
import { isChartVersion } from './helm/chart-metadata.ts';
import { releaseNamespace } from './helm/chart-template.ts';
import { writeChart } from './helm/write-chart.ts';
import { loadWithEnvironment, manifestFlags, remindersOf } from './manifest-options.ts';
import { operatorFile, resolveSettings } from './settings.ts';
import { withChecksum } from './pod-checksum.ts';

export const manifestsCommand: Command = {
  usage: `Usage: k8sop manifests [FILE] [options]

Prints everything that deploys an operator: its CRDs, a namespace, a service account with least-privilege RBAC, and its
workload. For example:

  k8sop manifests src/operator.ts --image registry.example.com/my-operator:1.0.0 | kubectl apply --server-side -f -

FILE is a module that exports the operator or calls .run() on it. The operator is not started. Declare the permissions that
its handlers need beyond .owns(), .watches() and .caches(): .uses(Secret, ['get']).

  --target NAME            a target of k8sop.config.ts. That file has the defaults of FILE and of the options; flags win
  --context NAME           accepted as in the other commands; it must be the target's. This command reads no cluster
  --image IMAGE            the pods' image (default: the operator's name, with the tag latest)
  --image-pull-secret NAME a Secret with the registry's credentials, in the pods' namespace; repeatable
  --namespace NAME         an existing namespace (default: a new one with the operator's name)
  --name NAME              name of the workload, service account and roles (default: that of .deployAs(), else
                           that of the leader election, else such as webapp-operator)
  --replicas N             default: 3 with RaftConfig, 2 with LeaseElection or webhooks, otherwise 1
  --env NAME=VALUE         set an environment variable in the pods, and while FILE is loaded; repeatable
  --env-from KIND/NAME     set the keys of secret/NAME or configmap/NAME as environment variables; repeatable
  --cert-manager           let cert-manager issue the certificates (default with RaftConfig: as its .certificates() chooses)
  --webhook-port PORT      the pods' port for webhooks (default: 9443; a private GKE cluster admits 10250)
  --host-network           run the pods in their node's network, if the control plane cannot reach pods
  --cluster-domain DOMAIN  with RaftConfig: the cluster's DNS domain, for the certificates (default: cluster.local)
  --openshift              with RaftConfig: let OpenShift assign user and group ids
  --monitoring             add a PodMonitor, alerts and a Grafana dashboard, for Prometheus in the namespace monitoring
  --monitoring-label K=V   a label by which Prometheus selects the PodMonitor and alerts; repeatable, implies --monitoring
  --out DIR                write one file per object into DIR instead of printing
  --helm DIR               write a Helm chart into DIR instead; an existing DIR/values.yaml is kept
  --chart-version VERSION  with --helm (default: the version that you set in DIR/Chart.yaml, otherwise from the image's tag)
`,
  async run(args, output) {
    const string = { type: 'string' } as const;
    const { values, positionals } = readArguments(args, {
      ...manifestFlags,
      target: string,
      context: string,
      'chart-version': string,
      out: string,
      helm: string,
    });
    const settings = await resolveSettings(values, positionals);
    const { manifests: options } = settings;
    const file = operatorFile(settings);
    const { out, helm, namespace, 'chart-version': version } = values;
    if (out !== undefined && helm !== undefined) throw new UsageError('--out and --helm exclude each other');
    if (helm !== undefined && namespace !== undefined) {
      throw new UsageError('--namespace and --helm exclude each other; helm install chooses the namespace');
    }
    if (version !== undefined && (helm === undefined || !isChartVersion(version))) {
      throw new UsageError(`--chart-version ${version} needs --helm, and must be a version such as 1.2.0`);
    }
    const onWarning = (message: string): void => output.err(`k8sop manifests: warning: ${message}\n`);
    for (const warning of settings.warnings) onWarning(warning);
    for (const directory of [out, helm]) await assertNoFile(directory);
    const operator = await loadWithEnvironment(file, options);
    const ofCalls = forbiddenCallWarnings(file, operator);
    const chosen = helm === undefined ? options : await chartOptions(operator, options);
    const bundle = await operator.manifests({ onWarning, ...chosen });
    for (const warning of ofCalls) onWarning(warning);
    if (helm === undefined) {
      const print = { directory: out, format: 'yaml', isWhole: true } as const;
      await printManifests('k8sop manifests', withInventory(withChecksum(bundle)), print, output);
    } else {
      for (const path of await writeChart(helm, bundle, { version, onWarning })) output.out(`${path}\n`);
    }
    for (const line of remindersOf(bundle, options)) output.err(`k8sop manifests: ${line}\n`);
  },
};

/** `helm install` chooses the namespace, unless the leader election names one. Only then do the manifests create none by default. */
async function chartOptions(
  operator: Awaited<ReturnType<typeof loadWithEnvironment>>,
  settings: DeployOptions,
): Promise<DeployOptions> {
  const { namespace: _, ...options } = settings;
  const { objects } = await operator.manifests({ ...options, onWarning() {} });
  const isFree = objects.some(({ kind }) => kind === 'Namespace');
  return isFree ? { ...options, namespace: releaseNamespace } : options;
}

async function assertNoFile(directory: string | undefined): Promise<void> {
  if (directory === undefined) return;
  const found = await stat(directory).catch(() => undefined);
  if (found?.isDirectory() === false) throw new UsageError(`${directory} is a file; name a directory`);
}
