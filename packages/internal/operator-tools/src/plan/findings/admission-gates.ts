/**
 * The objects of a cluster that can deny or change a write, and that the copy does not enforce: other people's webhooks and policies,
 * ResourceQuotas, LimitRanges, Pod Security labels and StorageClasses.
 */
import type {
  V1ValidatingAdmissionPolicy,
  V1ValidatingWebhook,
  V1ValidatingWebhookConfiguration,
} from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import { groupOf } from '@k8sop/builders/internal';
import { matchesSelector, sameJson } from '@k8sop/builders/internal/syntax';
import type { KubeObject } from '@k8sop/runtime';
import { groupKind, resourceName } from '../identity.ts';
import { gateKinds } from '../input/gate-kinds.ts';
import type { Snapshot } from '../input/snapshot.ts';
import { type Finding, note, type PlanSubject, pluralOf, subjectOf } from '../plan.ts';

export const noAdmissionSummary =
  'the input has no admission webhooks or policies; the plan assumes the cluster has none';

export function isAdmissionKind(typed: Pick<KubeObject, 'apiVersion'>): boolean {
  return groupOf(typed.apiVersion) === 'admissionregistration.k8s.io';
}

/** The operator's webhook configurations have the name of its installation, or of a test's. */
export function isOwnConfiguration({ kind, metadata: { name } }: KubeObject, installation: string): boolean {
  return kind.endsWith('WebhookConfiguration') && (name === installation || name === 'k8sop-local');
}

/** A request that changed an object. */
export interface PlannedWrite {
  readonly object: KubeObject;
  /** The object in the cluster. */
  readonly before?: KubeObject | undefined;
  /** Such as `deployments` or `webapps/status`. */
  readonly resource: string;
  readonly operation: 'CREATE' | 'UPDATE' | 'DELETE';
}

export interface Gate {
  /** Such as `ResourceQuota pods`. */
  readonly name: string;
  /** Absent if the plan has no such object. */
  readonly subject?: PlanSubject;
  readonly mutates?: boolean;
  /** It may decide differently for another user. */
  readonly readsUser?: boolean;
  /** It adds up the writes, which a dry run does not. */
  readonly counts?: boolean;
  affects(write: PlannedWrite): boolean;
}

type Matcher = Pick<V1ValidatingWebhook, 'rules' | 'namespaceSelector' | 'objectSelector'>;
type Labels = Readonly<Record<string, string>>;

const enforceLabel = 'pod-security.kubernetes.io/enforce';
/** The keys of a quota that a write uses up, beside the count of its kind. Workloads also create ReplicaSets, Jobs and claims. */
const quotaKeys: Readonly<Record<string, RegExp>> = {
  pods: /pods|replicasets|jobs|cpu|memory|storage|persistentvolumeclaims|^(requests\.|limits\.|hugepages)/,
  persistentvolumeclaims: /persistentvolumeclaims|requests\.storage/,
  services: /^services\./,
};

const storageClass: Gate = {
  name: 'its StorageClass',
  affects: ({ object, before, resource }) => {
    const [from, to] = [before, object].map((claim) => Object(claim).spec?.resources?.requests?.storage);
    return resource === 'persistentvolumeclaims' && from !== undefined && from !== to;
  },
};

export class AdmissionGates {
  readonly #snapshot: Snapshot;
  readonly #everywhere: Gate[] = [storageClass];
  readonly #byNamespace = new Map<string | undefined, Gate[]>();
  /** Those of the installed release. */
  readonly #ownMutators: Matcher[] = [];

  constructor(snapshot: Snapshot, installation: string) {
    this.#snapshot = snapshot;
    const namespaces = new Map<string | undefined, Labels>();
    const add = (namespace: string | undefined, gate: Gate): void =>
      void this.#byNamespace.set(namespace, [...(this.#byNamespace.get(namespace) ?? []), gate]);
    for (const object of snapshot.objects) {
      const { kind, metadata } = object;
      const named = (): Pick<Gate, 'name' | 'subject'> => ({
        name: `${kind} ${metadata.name}`,
        subject: subjectOf(object),
      });
      if (isAdmissionKind(object) && !isOwnConfiguration(object, installation)) {
        const matchers = matchersOf(object);
        this.#everywhere.push({
          ...named(),
          mutates: kind.startsWith('Mutating'),
          readsUser: /userInfo|authorizer/.test(JSON.stringify(object)),
          affects: (write) => matchers.some((matcher) => matches(matcher, write, namespaces)),
        });
      } else if (isAdmissionKind(object) && kind.startsWith('Mutating')) this.#ownMutators.push(...matchersOf(object));
      else if (object.apiVersion !== 'v1') continue;
      else if (kind === 'ResourceQuota') {
        add(metadata.namespace, { ...named(), counts: true, affects: (write) => usesQuota(write, object) });
      } else if (kind === 'LimitRange') {
        const affects = (write: PlannedWrite): boolean =>
          write.resource === 'pods' || (write.resource === 'persistentvolumeclaims' && grows(write));
        add(metadata.namespace, { ...named(), affects });
      } else if (kind === 'Namespace') {
        namespaces.set(metadata.name, metadata.labels ?? {});
        if ((metadata.labels?.[enforceLabel] ?? 'privileged') === 'privileged') continue;
        add(metadata.name, { name: 'Pod Security', affects: (write) => write.resource === 'pods' && grows(write) });
      }
    }
  }

  of(write: PlannedWrite): readonly Gate[] {
    const local = this.#byNamespace.get(write.object.metadata.namespace) ?? [];
    return [...this.#everywhere, ...local].filter((gate) => gate.affects(write));
  }

  /** Whether a webhook that the rollout replaces may change `write` in a dry run. */
  meetsOwnMutator(write: PlannedWrite): boolean {
    return this.#ownMutators.some((matcher) => matches(matcher, write, new Map()));
  }

  /** The kinds of gates that could affect `writes`, and that the input does not cover. */
  gaps(writes: readonly PlannedWrite[]): readonly Finding[] {
    const { objects, coverage } = this.#snapshot;
    const kinds = gateKinds.filter((kind) => (isAdmissionKind(kind) ? writes.length > 0 : writes.some(grows)));
    const having = (result: string | undefined): string =>
      kinds
        .filter((kind) => coverage?.find((one) => one.kind === groupKind(kind))?.result === result)
        .map(({ kind }) => pluralOf(kind))
        .join(', ');
    const lacks = (isWanted: (typed: Pick<KubeObject, 'apiVersion' | 'kind'>) => boolean): boolean =>
      kinds.some(isWanted) && !objects.some(isWanted);
    const summaries =
      coverage === undefined
        ? [
            lacks(isAdmissionKind) && noAdmissionSummary,
            lacks(({ kind }) => kind === 'ResourceQuota' || kind === 'LimitRange') &&
              'the input has no ResourceQuotas or LimitRanges; the plan assumes the cluster has none',
          ]
        : [
            having('forbidden') && `cannot list ${having('forbidden')} (forbidden); they may deny writes`,
            having(undefined) && `the snapshot does not cover ${having(undefined)}; save it again`,
          ];
    return summaries.flatMap((summary) => (summary ? [note('unknown', summary)] : []));
  }
}

/** Whether a write can use more of a quota. */
function grows(write: PlannedWrite): boolean {
  const { object, before, operation, resource } = write;
  if (object.metadata.namespace === undefined || resource.includes('/')) return false;
  return (
    operation === 'CREATE' ||
    storageClass.affects(write) ||
    (operation === 'UPDATE' && resource === 'services' && !sameJson(Object(object).spec, Object(before).spec))
  );
}

function usesQuota(write: PlannedWrite, quota: KubeObject): boolean {
  const counted = resourceName({ apiVersion: write.object.apiVersion, plural: write.resource });
  const isUsed = (key: string): boolean =>
    quotaKeys[counted]?.test(key) === true || (write.operation === 'CREATE' && key.replace('count/', '') === counted);
  return grows(write) && Object.keys(Object(quota).spec?.hard ?? {}).some(isUsed);
}

function matchersOf(configuration: KubeObject): readonly Matcher[] {
  if (!configuration.kind.endsWith('AdmissionPolicy')) {
    return (configuration as V1ValidatingWebhookConfiguration).webhooks ?? [];
  }
  const { resourceRules = [], ...selectors } =
    (configuration as V1ValidatingAdmissionPolicy).spec?.matchConstraints ?? {};
  return [{ ...selectors, rules: resourceRules }];
}

/** Errs towards yes: match conditions, policy bindings and the labels of unread namespaces are not considered. */
function matches(
  { rules = [], namespaceSelector = {}, objectSelector = {} }: Matcher,
  { object, before = object, resource, operation }: PlannedWrite,
  namespaces: ReadonlyMap<string | undefined, Labels>,
): boolean {
  const [plural, subresource] = resource.split('/');
  const patterns =
    subresource === undefined ? [resource, '*', `${plural}/*`] : [resource, `${plural}/*`, `*/${subresource}`];
  const has = (list: readonly string[] = [], ...wanted: string[]): boolean => wanted.some((one) => list.includes(one));
  const namespaceLabels = namespaces.get(object.metadata.namespace);
  return (
    rules.some(
      (rule) =>
        has(rule.apiGroups, groupOf(object.apiVersion), '*') &&
        has(rule.operations, operation, '*') &&
        has(rule.resources, ...patterns, '*/*'),
    ) &&
    [object, before].some(({ metadata }) => matchesSelector(objectSelector, metadata.labels ?? {})) &&
    (namespaceLabels === undefined || matchesSelector(namespaceSelector, namespaceLabels))
  );
}
