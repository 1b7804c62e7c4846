/** `k8sop manifests`: prints what deploys an operator, or writes it to files or as a Helm chart. */
import { stat } from 'node:fs/promises';
import type { Manifests } from '@k8sop/builders';
import { loadOperator, printManifests } from '@k8sop/builders/command';
import { crdWarnings, type CustomResourceDefinition } from '@k8sop/builders/crd';
import type { DeployOptions } from '@k8sop/operator';
import { type Command, onlyOne, type Output, pairsOf, readArguments, UsageError } from './command.ts';
import { isChartVersion } from './helm/chart-metadata.ts';
import { isWorkload, releaseNamespace } from './helm/chart-template.ts';
import { writeChart } from './helm/write-chart.ts';

export const manifestsCommand: Command = {
  usage: `Usage: k8sop manifests FILE [options]

Prints everything that deploys an operator: its CRDs, a namespace, a service account with least-privilege RBAC, and its
workload. For example:

  k8sop manifests src/operator.ts --image registry.example.com/my-operator:1.0.0 | kubectl apply --server-side -f -

FILE is a module that exports the operator or calls .run() on it. The operator is not started. Declare the permissions that
its handlers need beyond .owns() and .watches(): .uses(Secret, ['get']).

  --image IMAGE            the pods' image (default: the operator's name, with the tag latest)
  --namespace NAME         an existing namespace (default: a new one with the operator's name)
  --name NAME              name of the workload, service account and roles (default: that of the leader election, or
                           such as webapp-operator)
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
    const { values, positionals } = readArguments(args, {
      image: { type: 'string' },
      namespace: { type: 'string' },
      name: { type: 'string' },
      replicas: { type: 'string' },
      env: { type: 'string', multiple: true, default: [] },
      'env-from': { type: 'string', multiple: true },
      'cluster-domain': { type: 'string' },
      'monitoring-label': { type: 'string', multiple: true },
      'cert-manager': { type: 'boolean', default: false },
      'webhook-port': { type: 'string' },
      'host-network': { type: 'boolean', default: false },
      'chart-version': { type: 'string' },
      openshift: { type: 'boolean', default: false },
      monitoring: { type: 'boolean', default: false },
      out: { type: 'string' },
      helm: { type: 'string' },
    });
    const file = onlyOne(positionals, 'the FILE of the operator, such as src/operator.ts');
    const { out, helm, image, name, namespace, replicas } = values;
    const { 'env-from': envFrom, 'cluster-domain': clusterDomain, 'monitoring-label': labels } = values;
    if (out !== undefined && helm !== undefined) throw new UsageError('--out and --helm exclude each other');
    if (helm !== undefined && namespace !== undefined) {
      throw new UsageError('--namespace and --helm exclude each other; helm install chooses the namespace');
    }
    if (replicas !== undefined && !/^[1-9]\d{0,3}$/.test(replicas)) {
      throw new UsageError(`--replicas ${replicas} must be a number of at least 1`);
    }
    const { 'webhook-port': webhookPort, 'chart-version': version } = values;
    if (webhookPort !== undefined && !/^\d+$/.test(webhookPort)) {
      throw new UsageError(`--webhook-port ${webhookPort} must be a number, such as 10250`);
    }
    if (version !== undefined && (helm === undefined || !isChartVersion(version))) {
      throw new UsageError(`--chart-version ${version} needs --helm, and must be a version such as 1.2.0`);
    }
    const onWarning = (message: string): void => output.err(`k8sop manifests: warning: ${message}\n`);
    for (const directory of [out, helm]) await assertNoFile(directory);
    const chosen = helm === undefined ? namespace : releaseNamespace;
    const options: DeployOptions = {
      monitoring: values.monitoring || labels !== undefined,
      env: pairsOf(values.env, '--env', 'LOG_FORMAT=json'),
      openshift: values.openshift,
      hostNetwork: values['host-network'],
      ...(helm === undefined ? { onWarning } : {}), // a chart checks the installed election itself
      ...(values['cert-manager'] ? { certificates: 'cert-manager' } : {}),
      ...(webhookPort === undefined ? {} : { webhookPort: Number(webhookPort) }),
      ...(labels === undefined
        ? {}
        : { monitoringLabels: pairsOf(labels, '--monitoring-label', 'release=prometheus') }),
      ...(envFrom === undefined ? {} : { envFrom: envFrom.map(sourceOf) }),
      ...(clusterDomain === undefined ? {} : { clusterDomain }),
      ...(image === undefined ? {} : { image }),
      ...(name === undefined ? {} : { name }),
      ...(chosen === undefined ? {} : { namespace: chosen }),
      ...(replicas === undefined ? {} : { replicas: Number(replicas) }),
    };
    Object.assign(process.env, options.env); // the module's settings may depend on them, as they do in the pod
    process.env['POD_NAME'] ??= 'operator-0'; // for modules that read their ordinal
    const operator = await loadOperator(file);
    const bundle = await operator.manifests(options);
    if (helm === undefined) {
      await printManifests('k8sop manifests', bundle, { directory: out, format: 'yaml', isWhole: true }, output);
    } else {
      for (const path of await writeChart(helm, bundle, { version, onWarning })) output.out(`${path}\n`);
    }
    warnOfLostFields(bundle, output);
    printReminders(bundle, image, output);
  },
};

function sourceOf(arg: string): NonNullable<DeployOptions['envFrom']>[number] {
  const [, kind, name] = /^(secret|configmap)\/(.+)$/i.exec(arg) ?? [];
  if (name === undefined) throw new UsageError(`--env-from ${arg} must be secret/NAME or configmap/NAME`);
  return kind?.toLowerCase() === 'secret' ? { secretRef: { name } } : { configMapRef: { name } };
}

async function assertNoFile(directory: string | undefined): Promise<void> {
  if (directory === undefined) return;
  const found = await stat(directory).catch(() => undefined);
  if (found?.isDirectory() === false) throw new UsageError(`${directory} is a file; name a directory`);
}

/** Versions that differ and have no conversion lose fields with each write. */
function warnOfLostFields({ objects }: Manifests, { err }: Output): void {
  for (const crd of objects.filter(({ kind }) => kind === 'CustomResourceDefinition')) {
    for (const { code, message } of crdWarnings(crd as CustomResourceDefinition)) {
      if (code === 'CRD_VERSION') err(`k8sop manifests: warning: ${crd.metadata.name}: ${message}\n`);
    }
  }
}

/** Reports what the user still has to provide. */
function printReminders({ objects }: Manifests, image: string | undefined, { err }: Output): void {
  const workload = objects.find(isWorkload);
  if (workload === undefined) return;
  const {
    containers: [container],
    volumes = [],
  } = workload.spec.template.spec;
  if (image === undefined) err(`k8sop manifests: the pods run ${container.image}; --image names yours\n`);
  if (workload.kind === 'StatefulSet' && container.readinessProbe === undefined) {
    err('k8sop manifests: without probes, a rolling update can take down the Raft majority; remove .probes(false)\n');
  }
  if (objects.some(({ kind }) => kind === 'Certificate')) return;
  for (const { secret } of volumes) {
    if (secret === undefined) continue;
    err(
      `k8sop manifests: the pods wait for the Secret ${secret.secretName} with tls.crt, tls.key and ca.crt; create it, call .certificates('managed') on RaftConfig, or pass --cert-manager\n`,
    );
  }
}
