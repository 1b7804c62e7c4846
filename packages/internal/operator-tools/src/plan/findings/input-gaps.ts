/** What the operator needs and the input of the plan lacks. */
import { isCustom } from '@k8sop/builders/internal';
import type { ResourceKind } from '@k8sop/runtime';
import { groupKind, resourceName } from '../identity.ts';
import type { NeededKind } from '../input/operator-needs.ts';
import type { Coverage, Snapshot } from '../input/snapshot.ts';
import { type Finding, note, pluralOf } from '../plan.ts';
import { isAdmissionKind } from './admission-gates.ts';

const crdKind = 'CustomResourceDefinition.apiextensions.k8s.io';

export class InputGaps {
  readonly findings: readonly Finding[];
  readonly #snapshot: Snapshot;
  readonly #presentKinds: ReadonlySet<string>;
  readonly #unread: ReadonlySet<string>;

  constructor(snapshot: Snapshot, kinds: readonly NeededKind[]) {
    this.#snapshot = snapshot;
    this.#presentKinds = new Set(snapshot.objects.map(groupKind));
    const unread = kinds.filter((kind) => this.#resultOf(kind) === 'forbidden' || isAdmissionKind(kind));
    this.#unread = new Set(unread.map(groupKind));
    this.findings = kinds.flatMap((kind) => this.#findingsOf(kind));
  }

  /** Whether the cluster has objects of this kind that the copy does not have. */
  isUnread(kind: Pick<ResourceKind, 'apiVersion' | 'kind'>): boolean {
    return this.#unread.has(groupKind(kind));
  }

  get hasUnread(): boolean {
    return this.#unread.size > 0;
  }

  /** Whether the input says that the cluster does not serve the kind. */
  isAbsent(kind: NeededKind): boolean {
    return this.#resultOf(kind) === 'absent';
  }

  /** Whether the input has the kind's objects only in the namespaces that the operator watches. */
  lacksOtherNamespaces(kind: NeededKind): boolean {
    return this.#resultOf(kind) === 'copied' && this.#resultOf({ ...kind, namespaces: [] }) !== 'copied';
  }

  #findingsOf(kind: NeededKind): readonly Finding[] {
    const result = this.#resultOf(kind);
    const [resource, plural] = [resourceName(kind), pluralOf(kind.kind)];
    if (result === 'forbidden') return [note('unknown', `cannot list ${resource} (forbidden)`)];
    if (result === 'absent') {
      const isMissing = kind.required && !kind.ownCrd;
      return isMissing ? [note('fails', `the cluster does not serve ${resource}, which the operator needs`)] : [];
    }
    const findings =
      result === undefined ? [`the input does not cover ${plural}; the plan assumes there are no others`] : [];
    if (result === undefined && !this.#presentKinds.has(groupKind(kind))) {
      findings[0] = `the input has no ${plural}; the plan assumes the cluster has none`;
    }
    const hasCrd = this.#snapshot.objects.some((one) => one.metadata.name === resource && groupKind(one) === crdKind);
    if (kind.ownCrd && !hasCrd && isCustom(kind)) {
      const why = this.#snapshot.coverage?.some((one) => one.kind === crdKind && one.result === 'forbidden')
        ? `cannot get CRD ${resource} (forbidden)`
        : `the input lacks CRD ${resource}`;
      if (this.#presentKinds.has(groupKind(kind))) findings.push(`${why}, so its stored versions were not checked`);
    }
    return findings.map((summary) => note('unknown', summary));
  }

  /** Undefined if the input does not say that it covers the kind. The output of kubectl covers the kinds that it has objects of. */
  #resultOf(kind: NeededKind): Coverage['result'] | undefined {
    const { coverage } = this.#snapshot;
    const includes = (all: readonly string[], wanted: readonly string[]): boolean =>
      all.length === 0 || (wanted.length > 0 && wanted.every((one) => all.includes(one)));
    if (coverage === undefined) return this.#presentKinds.has(groupKind(kind)) ? 'copied' : undefined;
    return coverage.find(
      (one) =>
        one.kind === groupKind(kind) && includes(one.namespaces, kind.namespaces) && includes(one.names, kind.names),
    )?.result;
  }
}
