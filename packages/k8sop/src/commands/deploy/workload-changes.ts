/** What a release changes in the operator's own workload, and which of its settings the workload would lose. */
import type { KubeObject } from '@k8sop/builders';
import type { V1Container } from '@k8sop/builders/k8s/core/v1';
import { compareQuantities, parseQuantity } from '@k8sop/builders/quantity';
import { describeFields, type FieldChange, fieldChanges } from '@k8sop/operator/plan';
import { printable } from '../terminal.ts';
import { isWorkload, type Workload } from '../workload.ts';
import { titleOf } from './cluster.ts';
import type { Rollout } from './preflight.ts';

export interface WorkloadChange {
  /** Such as `env LOG_LEVEL removed`. It has no value of a variable, an argument or an annotation, any of which may be secret. */
  readonly text: string;
  readonly isLoss: boolean;
}

/** The fields that follow from the operator's code, so that no setting is lost with them. */
const derivedField =
  /\.env\[(K8SOP_WEBHOOK_NAME|K8SOP_RAFT_(DATA|TLS)_\w+|UV_THREADPOOL_SIZE)\]$|\[operator\]\.(ports|\w+Probe)|\.volume(s|Mounts)\[(tls|data)\]|\.(topologySpreadConstraints|securityContext)/;
/** The version repeats the image's tag, and the other is the trace of `kubectl rollout restart`. */
const ignoredField =
  /\["(app\.kubernetes\.io\/version|kubectl\.kubernetes\.io\/restartedAt|k8sop\.dev\/applied-as)"\]$/;
const shownValue = /\.(replicas|resources\..*|nodeSelector.*|terminationGracePeriodSeconds|containerPort)$/;

export function workloadChanges({ release, installation, results }: Rollout): readonly WorkloadChange[] {
  const [installed] = installation.workloads;
  const next = results.get(titleOf(release.workload));
  if (installed === undefined || next === undefined || !isWorkload(next)) return [];
  const account = titleOf({ ...installed, kind: 'ServiceAccount' });
  const ofAccount = (object: KubeObject | undefined): object => ({
    metadata: { annotations: object?.metadata.annotations },
  });
  const isShown = ({ path }: FieldChange): boolean => !ignoredField.test(path);
  return [
    ...fieldChanges(settingsOf(installed), settingsOf(next))
      .filter(isShown)
      .map((field) => changeOf(field, '')),
    ...fieldChanges(ofAccount(installation.current.get(account)), ofAccount(results.get(account)))
      .filter(isShown)
      .map((field) => changeOf(field, 'service account ')),
    ...installation.dropped
      .filter(({ kind }) => kind === 'PodMonitor')
      .map(() => ({ text: 'monitoring removed', isLoss: true })),
  ];
}

/** The entries of `envFrom` and `tolerations` get names, so that a change names the entry. */
function settingsOf({ kind, spec: { replicas, template } }: Workload): object {
  const named = ({ envFrom, ...container }: V1Container): object => ({
    ...container,
    envFrom: envFrom?.map(({ secretRef, configMapRef, prefix }) => ({
      name: secretRef ? `secret/${secretRef.name}` : `configmap/${configMapRef?.name}`,
      prefix,
    })),
  });
  const tolerations = template.spec.tolerations?.map((one) => ({
    ...one,
    name: [one.key ?? '*', one.value, one.effect].filter(Boolean).join(':'),
  }));
  const spec = { ...template.spec, tolerations, containers: template.spec.containers.map(named) };
  return JSON.parse(JSON.stringify({ kind, spec: { replicas, template: { ...template, spec } } })) as object;
}

function changeOf(field: FieldChange, prefix: string): WorkloadChange {
  const { path, before, after } = field;
  // The API server omits an empty value, and a variable may move from `value` to `valueFrom`.
  if (/\.env\[[^\]]*\]\./.test(path))
    return { text: `env ${printable(/\.env\[([^\]]*)/.exec(path)?.[1] ?? '')} changed`, isLoss: false };
  const [from, to] = [before, after].map((value) => parseQuantity(String(value)));
  const isLowered = /\.(replicas|resources\..*)$/.test(path) && from && to && compareQuantities(to, from) < 0;
  const isLoss = isLowered === true || (after === undefined && !derivedField.test(path));
  const isFull = /^kind$|\[operator\]\.image$/.test(path);
  const text = isFull
    ? `${path.split('.').at(-1)}: ${String(before)} → ${String(after)}`
    : describeFields([field], { values: shownValue.test(path) }).replace(/^spec\./, '');
  return { text: printable(prefix + text), isLoss };
}
