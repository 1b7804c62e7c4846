/** What a release changes in the operator's own workload, and which of its settings the workload would lose. */
import { isCrd } from '@k8sop/builders/internal';
import type { V1Container } from '@k8sop/builders/k8s/core/v1';
import { compareQuantities, parseQuantity } from '@k8sop/builders/internal/quantity';
import { describeFields, type FieldChange, fieldChanges } from '@k8sop/operator/internal/plan';
import { printable } from '../../terminal.ts';
import { isWorkload, type Workload } from '../../workload.ts';
import { titleOf } from '../cluster.ts';
import { isOfK8sop } from '../installation.ts';
import type { Rollout } from '../preflight.ts';
import { isDerived, isReplacedMount } from './derived-fields.ts';

export interface WorkloadChange {
  /** Such as `env LOG_LEVEL removed`. It has no value of a variable, an argument or an annotation, any of which may be secret. */
  readonly text: string;
  readonly isLoss: boolean;
}

/** These repeat another change, or are the trace of `kubectl rollout restart`. */
const ignoredField =
  /\["(app\.kubernetes\.io\/version|kubectl\.kubernetes\.io\/restartedAt|k8sop\.dev\/(applied-as|checksum))"\]$/;
const shownValue = /\.(replicas|resources\..*|nodeSelector.*|terminationGracePeriodSeconds|containerPort)$/;
/** The settings that add objects. */
const settingOfKind: Readonly<Record<string, string>> = { PodMonitor: 'monitoring', Certificate: 'cert-manager' };

export function workloadChanges({ release, installation, results }: Rollout): readonly WorkloadChange[] {
  const [installed] = installation.workloads;
  const next = results.get(titleOf(release.workload));
  // The field manager is that of `kubectl apply --server-side`, so an apply removes what people have applied to an object of its name.
  const adopted = [...installation.current]
    .filter(([title, object]) => !isOfK8sop(object) && !isCrd(object) && !isWorkload(object) && results.get(title))
    .flatMap(([title, object]) =>
      fieldChanges(object, results.get(title))
        .filter(({ path, after }) => after === undefined && !path.startsWith('metadata.managedFields'))
        .map((field) => changeOf(field, `${title}: `, false)),
    );
  if (installed === undefined || next === undefined || !isWorkload(next)) return adopted;
  const dropsRaft = installed.kind === 'StatefulSet' && next.kind !== installed.kind;
  const compare = (before: object, after: object, prefix = ''): WorkloadChange[] =>
    fieldChanges(before, after)
      .filter(({ path }) => !ignoredField.test(path))
      .filter(({ path }) => !isReplacedMount(path, installed, next))
      .map((field) => changeOf(field, prefix, dropsRaft));
  const compareMetadata = (kind: string, field: 'labels' | 'annotations'): WorkloadChange[] => {
    const [before, after] = [installation.current, results].map(
      (all) => all.get(titleOf({ ...installed, kind }))?.metadata,
    );
    return before && after
      ? compare({ metadata: { [field]: before[field] } }, { metadata: { [field]: after[field] } }, `${kind} `)
      : [];
  };
  return [
    ...adopted,
    ...compare(settingsOf(installed), settingsOf(next)),
    ...compareMetadata('ServiceAccount', 'annotations'),
    ...compareMetadata('PodMonitor', 'labels'),
    ...installation.dropped.flatMap(({ kind }) =>
      kind in settingOfKind ? [{ text: `${settingOfKind[kind]} removed`, isLoss: true }] : [],
    ),
  ];
}

/** The entries of `envFrom` and `tolerations` get names, so that a change names the entry. */
function settingsOf({ kind, spec: { replicas, template } }: Workload): object {
  const named = ({ env, envFrom, ...container }: V1Container): object => ({
    ...container,
    // An empty variable counts as none, because that is what a CI system makes of a missing secret.
    env: env
      ?.filter((one) => one.value || one.valueFrom)
      .map(({ name, ...source }) => ({ name, value: JSON.stringify(source) })),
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

function changeOf(field: FieldChange, prefix: string, dropsRaft: boolean): WorkloadChange {
  const { path, before, after } = field;
  const [from, to] = [before, after].map((value) => parseQuantity(String(value)));
  const isLowered = /\.(replicas|resources\..*)$/.test(path) && from && to && compareQuantities(to, from) < 0;
  const isLoss = isLowered === true || (after === undefined && !isDerived(path, dropsRaft));
  const isFull = /^kind$|\[operator\]\.image$/.test(path);
  const text = isFull
    ? `${path.split('.').at(-1)}: ${String(before)} → ${String(after)}`
    : describeFields([field], { values: shownValue.test(path) }).replace(/^spec\./, '');
  return { text: printable(prefix + text), isLoss };
}
