/** What a new CRD does to the objects that are stored already. The API server does not check them when the CRD is applied. */
import { schemaReader } from '@k8sop/apiserver/internal';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import { type KubeObject } from '@k8sop/runtime';
import { fieldChanges } from '@k8sop/runtime/internal';
import { conversionFailureOf } from '@k8sop/webhooks';
import { type FieldChange, type Finding, note, type PlanAction, pluralOf, subjectOf } from '../plan.ts';
import type { OwnVersions } from '../observation/own-versions.ts';
import type { DraftFinding } from './draft-finding.ts';
import type { Harmless } from './harmless.ts';

export interface CrdUpdate {
  /** Undefined if it is not installed or could not be read. */
  readonly installed: Crd | undefined;
  /** As the API server stored it. */
  readonly applied: Crd;
  /** Whether the CRD is known not to be installed. */
  readonly isNew: boolean;
  readonly objects: readonly KubeObject[];
  /** The version that the operator reads. */
  readonly apiVersion: string;
  readonly versions: OwnVersions;
  readonly harmless: Harmless;
  /** Another program converts, so the plan cannot show an object in other versions. */
  readonly convertsElsewhere: boolean;
}

/** The fields in which two CRDs differ. The address and CA of a conversion webhook belong to the installation and are left out. */
function crdChanges(installed: Crd, applied: Crd): readonly FieldChange[] {
  const [before, after] = [installed, applied].map(({ spec }) => ({
    spec: { ...spec, conversion: spec.conversion?.strategy ?? 'None' },
  }));
  return fieldChanges(before, after);
}

export function crdFindings({
  installed,
  applied,
  isNew,
  objects,
  apiVersion,
  versions,
  harmless,
  convertsElsewhere,
}: CrdUpdate): readonly DraftFinding[] {
  const subject = subjectOf(applied);
  const plural = pluralOf(applied.spec.names.kind);
  if (isNew) return [note('creates', `not installed yet, so there are no ${plural}`, subject)];
  const fields = installed === undefined ? [] : crdChanges(installed, applied);
  const isUnchanged = installed !== undefined && fields.length === 0;
  const readBefore = installed === undefined ? undefined : schemaReader(installed);
  const readAfter = schemaReader(applied);
  const asInstalled = installed && versions.withSchemasOf(installed);
  const served = applied.spec.versions.filter((one) => one.served).map(({ name }) => `${applied.spec.group}/${name}`);

  /** How the new release shows a stored object in another version, compared with the installed release. */
  const findingsIn = (
    version: string,
    stored: KubeObject,
    after: KubeObject,
    known: readonly string[],
  ): DraftFinding[] => {
    // Without `up` and `down`, the API server only changes `apiVersion`.
    const converted = { ...versions.convert(after, version), apiVersion: version };
    const failure = conversionFailureOf(converted);
    if (failure !== undefined) return [note('rejects', failure, subjectOf(stored))];
    const now = readAfter(converted) ?? { object: converted, errors: [] };
    // Fields that only this version has are in the conversion annotation, and a conversion omits what its schema does not allow.
    const shown = asInstalled?.(stored, version);
    const wasInvalid = [...known, ...((shown && readBefore?.(shown)?.errors) ?? [])];
    const ofShown = ((shown && readAfter(shown)?.errors) ?? []).filter((error) => !error.includes('Required value'));
    const errors = [...new Set([...now.errors, ...ofShown])].filter((error) => !wasInvalid.includes(error));
    if (shown !== undefined && errors.length > 0) return rejection(stored, errors);
    const lost = fieldChanges(shown ?? converted, now.object).filter(
      (field) => losesData(field) && !field.path.startsWith('metadata'),
    );
    const why =
      shown === undefined ? `in ${version}, for lack of a conversion` : `in ${version}, from the conversion annotation`;
    return [...rejection(stored, errors), ...withFields('drops', stored, lost, why)];
  };
  const findingsOf = (stored: KubeObject): DraftFinding[] => {
    const before = readBefore?.(stored) ?? { object: stored, errors: [] };
    const after = readAfter(stored);
    if (after === undefined) return [];
    const errors = after.errors.filter((error) => !before.errors.includes(error));
    const changes = fieldChanges(before.object, after.object);
    const defaults = changes.filter((field) => !losesData(field));
    const written = (stored.metadata.managedFields ?? []).map((entry) => entry.apiVersion ?? '');
    const others = new Set([apiVersion, ...written.filter((version) => served.includes(version))]);
    others.delete(stored.apiVersion);
    return [
      ...rejection(stored, errors),
      ...[...(errors.length > 0 || convertsElsewhere ? [] : others)].flatMap((version) =>
        findingsIn(version, stored, after.object, before.errors),
      ),
      ...withFields('drops', stored, changes.filter(losesData), 'on the next write'),
      ...withFields('changes', stored, defaults, 'by a new default'),
    ];
  };
  // The conversion may have changed even if the CRD has not.
  const findings = objects.filter((one) => !isUnchanged || one.apiVersion !== apiVersion).flatMap(findingsOf);
  if (fields.length === 0) return findings;
  const change = harmless.judge({ action: 'changes', subject, summary: (text) => text, fields });
  const summary = 'its next write may fail, because of a change of the CRD that the plan cannot check';
  // A version that is no longer served affects only its own clients.
  const rest = fields.filter(({ path }) => !/^spec\.versions\[\w+]\.served$/.test(path));
  const affectsAll = harmless.judge({ action: 'changes', subject, summary: '', fields: rest }).action === 'unknown';
  const isAffected = ({ metadata: { managedFields = [] } }: KubeObject): boolean =>
    affectsAll || managedFields.some((entry) => !served.includes(entry.apiVersion ?? ''));
  const unknowns = (change.action === 'unknown' ? objects.filter(isAffected) : []).map((one) =>
    note('unknown', summary, subjectOf(one)),
  );
  return [change, ...findings, ...unknowns];
}

/** A list whose items have no keys changes as a whole, so its items are compared by position. */
function losesData({ before, after }: Omit<FieldChange, 'path'>): boolean {
  if (typeof before !== 'object' || before === null) return before !== undefined && after === undefined;
  return (
    after === undefined ||
    Object.entries(before).some(([key, member]) => losesData({ before: member, after: Object(after)[key] }))
  );
}

function withFields(
  action: PlanAction,
  object: KubeObject,
  fields: readonly FieldChange[],
  why: string,
): DraftFinding[] {
  return fields.length === 0
    ? []
    : [{ action, subject: subjectOf(object), summary: (text) => `${text} ${why}`, fields }];
}

/** Shortens `spec.replicas: Invalid value: 0: spec.replicas in body should be …` to `spec.replicas must be ≥ 1 (is 0)`. */
function rejection(object: KubeObject, errors: readonly string[]): Finding[] {
  const short = errors.map((error) =>
    error
      .replace(/^(\S+): Invalid value: (.*): \1 in body (.*)$/, '$1 $3 (is $2)')
      .replace('should be greater than or equal to', 'must be ≥')
      .replace('should be less than or equal to', 'must be ≤'),
  );
  return short.length === 0 ? [] : [note('rejects', short.join('; '), subjectOf(object))];
}

/** Explains why the API server rejects a new CRD. */
export function crdRejection(installed: Crd | undefined, manifest: Crd, message: string): Finding {
  const kept = manifest.spec.versions.map(({ name }) => name);
  const stillStored = (installed?.status?.storedVersions ?? []).filter((version) => !kept.includes(version));
  const summary =
    stillStored.length === 0
      ? message.replace(/^.*? is invalid: /, '')
      : `${stillStored.join(', ')} is removed but still in status.storedVersions; keep it until k8sop migrate has run`;
  return note('rejects', summary, subjectOf(manifest));
}
