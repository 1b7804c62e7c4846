/**
 * Admission webhooks and policies of the cluster do not run in a plan. Each one that would see a planned write may change or deny
 * it, so it is reported as `unknown`.
 */
import type {
  V1ValidatingAdmissionPolicy,
  V1ValidatingWebhook,
  V1ValidatingWebhookConfiguration,
} from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import {
  MutatingWebhookConfiguration,
  ValidatingAdmissionPolicy,
  ValidatingWebhookConfiguration,
} from '@k8sop/builders/kinds';
import { matchesSelector } from '@k8sop/builders/syntax';
import type { KubeObject, ResourceKind } from '@k8sop/runtime';
import { apiGroup, groupKind } from '../identity.ts';
import type { Snapshot } from '../input/snapshot.ts';
import { type Finding, note, pluralOf, subjectOf } from '../plan.ts';

export const admissionKinds: readonly ResourceKind[] = [
  MutatingWebhookConfiguration,
  ValidatingWebhookConfiguration,
  ValidatingAdmissionPolicy,
];

export function isAdmissionKind(typed: Pick<KubeObject, 'apiVersion'>): boolean {
  return apiGroup(typed) === 'admissionregistration.k8s.io';
}

/** A request that changed an object. */
export interface PlannedWrite {
  readonly object: KubeObject;
  /** Such as `deployments` or `webapps/status`. */
  readonly resource: string;
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
}

type Matcher = Pick<V1ValidatingWebhook, 'rules' | 'namespaceSelector' | 'objectSelector'>;

/** The operator's own webhooks do run. Their configurations have the name of its installation. */
export function foreignAdmission(
  { objects, coverage }: Snapshot,
  installation: string,
  writes: readonly PlannedWrite[],
): readonly Finding[] {
  if (writes.length === 0) return [];
  if (coverage === undefined && !objects.some(isAdmissionKind)) {
    return [note('unknown', 'the input has no admission webhooks or policies; the plan assumes the cluster has none')];
  }
  const forbidden = admissionKinds
    .filter((kind) => coverage?.some((one) => one.kind === groupKind(kind) && one.result === 'forbidden'))
    .map(({ kind }) => pluralOf(kind));
  const namespaces = new Map(
    objects.filter(({ kind }) => kind === 'Namespace').map(({ metadata }) => [metadata.name, metadata.labels ?? {}]),
  );
  const own = new Set<string | undefined>([installation, 'k8sop-local']);
  const findings = objects
    .filter((object) => isAdmissionKind(object) && !own.has(object.metadata.name))
    .flatMap((configuration) => {
      const matchers = matchersOf(configuration);
      const seen = writes.filter((write) => matchers.some((matcher) => matches(matcher, write, namespaces)));
      if (seen.length === 0) return [];
      const kinds = [...new Set(seen.map(({ object }) => pluralOf(object.kind)))].sort().join(', ');
      const verb = configuration.kind.startsWith('Mutating') ? 'change or deny' : 'deny';
      return [note('unknown', `may ${verb} the writes to ${kinds}`, subjectOf(configuration))];
    });
  if (forbidden.length === 0) return findings;
  return [...findings, note('unknown', `cannot list ${forbidden.join(', ')} (forbidden); they may deny writes`)];
}

function matchersOf(configuration: KubeObject): readonly Matcher[] {
  if (configuration.kind !== ValidatingAdmissionPolicy.kind) {
    return (configuration as V1ValidatingWebhookConfiguration).webhooks ?? [];
  }
  const { resourceRules = [], ...selectors } =
    (configuration as V1ValidatingAdmissionPolicy).spec?.matchConstraints ?? {};
  return [{ ...selectors, rules: resourceRules }];
}

/** Errs towards yes: match conditions, policy bindings and the labels of unread namespaces are not considered. */
function matches(
  { rules = [], namespaceSelector = {}, objectSelector = {} }: Matcher,
  { object, resource, operation }: PlannedWrite,
  namespaces: ReadonlyMap<string | undefined, Readonly<Record<string, string>>>,
): boolean {
  const [plural, subresource] = resource.split('/');
  const patterns =
    subresource === undefined ? [resource, '*', `${plural}/*`] : [resource, `${plural}/*`, `*/${subresource}`];
  const has = (list: readonly string[] = [], ...wanted: string[]): boolean => wanted.some((one) => list.includes(one));
  const namespaceLabels = namespaces.get(object.metadata.namespace);
  return (
    rules.some(
      (rule) =>
        has(rule.apiGroups, apiGroup(object), '*') &&
        has(rule.operations, operation, '*') &&
        has(rule.resources, ...patterns, '*/*'),
    ) &&
    matchesSelector(objectSelector, object.metadata.labels ?? {}) &&
    (namespaceLabels === undefined || matchesSelector(namespaceSelector, namespaceLabels))
  );
}
