/** The command line of `k8sop plan`. */
import type { DeployOptions } from '@k8sop/operator';
import { assertHarmlessEntries } from '@k8sop/operator/internal/plan';
import { type Duration, type KubeObject } from '@k8sop/runtime';
import { parseDuration } from '@k8sop/runtime/internal';
import { asUsage, readArguments, UsageError } from '../command.ts';
import { literalVariables } from '../manifest-options.ts';
import { type ClusterChoice, clusterFlags, operatorFile, resolveSettings } from '../settings.ts';

export const planUsage = `Usage: k8sop plan [FILE] [options]

Shows what the operator in FILE would do to the cluster if you deployed it now. The command copies the objects that the
operator reads into an embedded API server, runs the operator there, and prints what it wrote. It changes nothing in the cluster.

The handlers run without your kubeconfig, shell environment and network. That prevents accidents; it is not a sandbox.

Input
  --target NAME       a target of k8sop.config.ts. That file has the defaults of FILE, --name, --namespace and --env
  --kubeconfig FILE   default: $KUBECONFIG, or ~/.kube/config
  --context NAME      default: that of the target, else the current context
  --from FILE|DIR     read a snapshot, or the output of kubectl get -o yaml --show-managed-fields, and not a cluster
  --save FILE         also write a snapshot, without the data of Secrets
  --save-secrets      keep the data of Secrets in that snapshot
  --server-dry-run    send the predicted writes to the cluster with dryRun=All; needs write permissions and calls webhooks

The operator
  --name NAME         its installed Deployment or StatefulSet, whose environment variables the handlers get
  --namespace NAME    where that is installed (default for both: as in k8sop manifests, else any namespace)
  --env NAME=VALUE    add or replace an environment variable; repeatable
  --allow-read PATH   let the handlers read a file or directory outside the project; repeatable
  --for DURATION      how much time to simulate (default: 10m)
  --baseline FILE     also run the installed release, and leave out the findings that it has too
  --harmless ENTRY    count as harmless: a label or annotation key, KIND:FIELD or KIND:create; * matches anything; repeatable

Output
  --diff              also print each changed field
  --json              print the plan as JSON
  --markdown          print the plan as Markdown, for a pull request
  --logs              print the operator's log to stderr, with Secret values masked
  --exit-code         exit with 3 if something is disruptive, 4 if something is unknown, and 5 if both
`;

/** The options that affect the content of a plan. */
export interface PlanOptions extends ClusterChoice {
  readonly file: string;
  readonly from: string | undefined;
  readonly save: string | undefined;
  readonly saveSecrets: boolean;
  readonly deploy: DeployOptions;
  /** The workload that will be applied. The handlers get its environment, and not that of the installed workload. */
  readonly workload?: KubeObject;
  readonly env: Readonly<Record<string, string>>;
  readonly allowRead: readonly string[];
  readonly horizonMs: number;
  readonly baseline: string | undefined;
  readonly harmless: readonly string[];
  readonly serverDryRun: boolean;
  readonly logs: boolean;
}

export interface PlanArguments extends PlanOptions {
  readonly format: 'text' | 'json' | 'markdown';
  readonly diff: boolean;
  readonly exitCode: boolean;
}

/** @throws UsageError */
export async function readPlanArguments(args: readonly string[]): Promise<PlanArguments> {
  const string = { type: 'string' } as const;
  const flag = { type: 'boolean', default: false } as const;
  const list = { type: 'string', multiple: true } as const;
  const { values, positionals } = readArguments(args, {
    ...clusterFlags,
    from: string,
    save: string,
    'save-secrets': flag,
    name: string,
    namespace: string,
    env: list,
    'allow-read': list,
    for: string,
    baseline: string,
    harmless: list,
    'server-dry-run': flag,
    diff: flag,
    json: flag,
    markdown: flag,
    logs: flag,
    'exit-code': flag,
  });
  const { kubeconfig, context, from, save, json, markdown, diff, logs, harmless = [] } = values;
  asUsage(() => assertHarmlessEntries(harmless, '--harmless'));
  if (json && markdown) throw new UsageError('--json and --markdown exclude each other');
  if (from !== undefined && (kubeconfig ?? context) !== undefined) {
    throw new UsageError('--from reads no cluster; leave out --kubeconfig and --context');
  }
  if (from !== undefined && values['server-dry-run'])
    throw new UsageError('--server-dry-run needs a cluster; leave out --from');
  if (values['save-secrets'] && save === undefined) throw new UsageError('--save-secrets needs --save FILE');
  const settings = await resolveSettings(values, positionals);
  return {
    ...settings,
    file: operatorFile(settings),
    from,
    save,
    saveSecrets: values['save-secrets'],
    deploy: settings.manifests,
    env: literalVariables(settings.manifests.env),
    allowRead: values['allow-read'] ?? [],
    horizonMs: asUsage(() => parseDuration((values.for ?? '10m') as Duration, '--for')),
    baseline: values.baseline,
    harmless,
    serverDryRun: values['server-dry-run'],
    format: json ? 'json' : markdown ? 'markdown' : 'text',
    diff,
    logs,
    exitCode: values['exit-code'],
  };
}
