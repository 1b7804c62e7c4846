/**
 * The PodSecurity plugin: a namespace's labels select the standard that is enforced and the one that causes warnings.
 * Workloads with a pod template only get warnings; their pods are rejected later.
 *
 * @see https://kubernetes.io/docs/concepts/security/pod-security-admission/
 */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { ApiCore } from '../rest/api-core.ts';
import { forbidden, invalid, type ResourceName } from '../rest/reply/status-error.ts';
import type { FieldError } from '../schema/field-error.ts';
import { invalidValue } from '../schema/field-errors.ts';
import type { KubeObject } from '../store/kube-object.ts';
import { objectAt } from '../store/read-member.ts';
import { type SecurityFinding, securityFindings, type SecurityLevel } from './pod-security-standards.ts';

const prefix = 'pod-security.kubernetes.io/';
const levels: readonly SecurityLevel[] = ['privileged', 'baseline', 'restricted'];
const modes = ['enforce', 'audit', 'warn'] as const;

/** The level and version of one mode; `undefined` when the namespace has no valid label for it. */
interface Policy {
  readonly level: SecurityLevel;
  readonly version: string;
}

function policyOf(namespace: KubeObject | undefined, mode: (typeof modes)[number]): Policy | undefined {
  const labels = namespace?.metadata.labels ?? {};
  const level = levels.find((one) => one === labels[prefix + mode]);
  return level && { level, version: labels[`${prefix}${mode}-version`] ?? 'latest' };
}

function findingsIn(object: KubeObject, templateAt: readonly string[], { level, version }: Policy): SecurityFinding[] {
  const template = objectAt(object, ...templateAt);
  const { annotations } = objectAt(template, 'metadata') as KubeObject['metadata'];
  return securityFindings(
    { spec: objectAt(template, 'spec'), annotations: annotations ?? {} },
    level,
    minorOf(version),
  );
}

/**
 * @param templateAt The path of the pod template; empty for a pod itself.
 * @throws StatusError 403 for a pod that violates the standard of its namespace.
 */
export function checkPodSecurity(
  resource: ResourceName,
  object: KubeObject,
  templateAt: readonly string[],
  { store }: ApiCore,
  warnings: string[] | undefined,
): void {
  const { name, namespace = '' } = object.metadata;
  const owner = store.collection('namespaces').get(namespace)?.object;
  const problems = (mode: 'enforce' | 'warn'): string | undefined => {
    const policy = policyOf(owner, mode);
    const findings = policy === undefined ? [] : findingsIn(object, templateAt, policy);
    if (policy === undefined || findings.length === 0) return undefined;
    const details = findings.map(({ reason, detail }) => `${reason} (${detail})`).join(', ');
    return `PodSecurity "${policy.level}:${policy.version}": ${details}`;
  };
  const broken = templateAt.length === 0 ? problems('enforce') : undefined;
  if (broken !== undefined) throw forbidden(resource, name, `violates ${broken}`);
  const doubtful = problems('warn');
  if (doubtful !== undefined) warnings?.push(`would violate ${doubtful}`);
}

/**
 * Warns about existing pods that violate the namespace's new standard.
 * @throws StatusError 422 for labels that name no standard.
 */
export function checkSecurityLabels(
  namespace: KubeObject,
  old: KubeObject | undefined,
  { store }: ApiCore,
  warnings: string[] | undefined,
): void {
  const { name = '', labels = {} } = namespace.metadata;
  const known = old?.metadata.labels ?? {};
  const errors = modes.flatMap((mode) => {
    const [level, version] = [prefix + mode, `${prefix}${mode}-version`];
    return [
      ...labelErrors(
        level,
        labels,
        known,
        (value) => levels.some((one) => one === value),
        `must be one of ${levels.join(', ')}`,
      ),
      ...labelErrors(version, labels, known, (value) => /^(latest|v1\.\d+)$/.test(value), 'must be "latest" or "v1.x"'),
    ];
  });
  if (errors.length > 0) throw invalid({ group: '', kind: 'Namespace' }, name, errors);
  const [policy, before] = [policyOf(namespace, 'enforce'), policyOf(old, 'enforce')];
  if (policy === undefined || old === undefined || sameJson({ ...policy }, { ...before })) return;
  const podsByReasons = new Map<string, string[]>();
  store.collection('pods').forEach(name, ({ object }) => {
    const reasons = findingsIn(object, [], policy).map(({ reason }) => reason);
    const pods = podsByReasons.get(reasons.join(', ')) ?? [];
    if (reasons.length > 0) podsByReasons.set(reasons.join(', '), [...pods, object.metadata.name ?? '']);
  });
  if (podsByReasons.size === 0) return;
  const standard = `${policy.level}:${policy.version}`;
  warnings?.push(`existing pods in namespace "${name}" violate the new PodSecurity enforce level "${standard}"`);
  for (const [reasons, [first = '', ...others]] of podsByReasons) {
    const more = others.length === 0 ? '' : ` (and ${others.length} other pod${others.length === 1 ? '' : 's'})`;
    warnings?.push(`${first}${more}: ${reasons}`);
  }
}

/** Validates only labels that this write changes. */
function labelErrors(
  label: string,
  labels: Readonly<Record<string, string>>,
  known: Readonly<Record<string, string>>,
  isValid: (value: string) => boolean,
  detail: string,
): FieldError[] {
  const value = labels[label];
  if (value === undefined || value === known[label] || isValid(value)) return [];
  return [invalidValue(`metadata.labels[${label}]`, value, detail)];
}

function minorOf(version: string): number {
  const minor = /^v1\.(?<minor>\d+)$/.exec(version)?.groups?.['minor'];
  return minor === undefined ? Infinity : Number(minor);
}
