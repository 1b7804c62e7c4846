/** What a new CRD does to the objects that are stored already. The API server does not check them when the CRD is applied. */
import { schemaReader } from '@k8sop/apiserver';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import type { KubeObject } from '@k8sop/runtime';
import { type FieldChange, type Finding, note, pluralOf, subjectOf } from '../plan.ts';
import type { DraftFinding } from './draft-finding.ts';
import { fieldChanges } from './field-changes.ts';

export interface CrdUpdate {
  /** Undefined if it is not installed or could not be read. */
  readonly installed: Crd | undefined;
  /** As the API server stored it. */
  readonly applied: Crd;
  /** Whether the CRD is known not to be installed. */
  readonly isNew: boolean;
  readonly objects: readonly KubeObject[];
}

/** The fields in which two CRDs differ. The address and CA of a conversion webhook belong to the installation and are left out. */
export function crdChanges(installed: Crd, applied: Crd): readonly FieldChange[] {
  const [before, after] = [installed, applied].map(({ spec }) => ({
    spec: { ...spec, conversion: spec.conversion?.strategy ?? 'None' },
  }));
  return fieldChanges(before, after);
}

export function crdFindings({ installed, applied, isNew, objects }: CrdUpdate): readonly DraftFinding[] {
  const subject = subjectOf(applied);
  if (isNew)
    return [note('creates', `not installed yet, so there are no ${pluralOf(applied.spec.names.kind)}`, subject)];
  const fields = installed === undefined ? [] : crdChanges(installed, applied);
  if (installed !== undefined && fields.length === 0) return [];
  const readBefore = installed === undefined ? undefined : schemaReader(installed);
  const readAfter = schemaReader(applied);
  const findings = objects.flatMap((stored): DraftFinding[] => {
    const before = readBefore?.(stored) ?? { object: stored, errors: [] };
    const after = readAfter(stored);
    if (after === undefined) return [];
    const changes = fieldChanges(before.object, after.object);
    const about = (action: 'drops' | 'changes', why: string, changed: readonly FieldChange[]): DraftFinding[] =>
      changed.length === 0
        ? []
        : [{ action, subject: subjectOf(stored), summary: (text) => `${text} ${why}`, fields: changed }];
    const defaulted = changes.filter((field) => 'after' in field);
    const dropped = changes.filter((field) => !('after' in field));
    return [
      ...rejection(
        stored,
        after.errors.filter((error) => !before.errors.includes(error)),
      ),
      ...about('drops', 'by the new schema, permanently on the next write', dropped),
      ...about('changes', 'by a new default', defaulted),
    ];
  });
  return fields.length === 0
    ? findings
    : [{ action: 'changes', subject, summary: (text) => text, fields }, ...findings];
}

/** Shortens `spec.replicas: Invalid value: 0: spec.replicas in body should be …` to `spec.replicas should be … (is 0)`. */
export function rejection(object: KubeObject, errors: readonly string[]): Finding[] {
  const short = errors.map((error) => error.replace(/^(\S+): Invalid value: (.*): \1 in body (.*)$/, '$1 $3 (is $2)'));
  return short.length === 0 ? [] : [note('rejects', short.join('; '), subjectOf(object))];
}

/** Explains why the API server rejects a new CRD. */
export function crdRejection(installed: Crd | undefined, manifest: Crd, message: string): Finding {
  const kept = manifest.spec.versions.map(({ name }) => name);
  const removed = (installed?.status?.storedVersions ?? []).filter((version) => !kept.includes(version));
  const summary =
    removed.length === 0
      ? message.replace(/^.*? is invalid: /, '')
      : `${removed.join(', ')} is removed but still in status.storedVersions; keep it until k8sop migrate has run`;
  return note('rejects', summary, subjectOf(manifest));
}
