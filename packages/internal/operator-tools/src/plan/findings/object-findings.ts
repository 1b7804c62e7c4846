/** Classifies what happened to one object during a plan. */
import { isCustom } from '@k8sop/builders/internal';
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import { type KubeObject, type StatusCause } from '@k8sop/runtime';
import { contentChanges, heldPods, rollsPods, statusChanges } from '@k8sop/runtime/internal';
import { groupKind } from '../identity.ts';
import { lastAppliedAnnotation } from '../input/snapshot.ts';
import { type FieldChange, type PlanAction, subjectOf } from '../plan.ts';
import type { ObjectHistory, WrittenObject } from '../observation/change-log.ts';
import type { DraftFinding } from './draft-finding.ts';

const rolling = new Set(['Deployment.apps', 'StatefulSet.apps', 'DaemonSet.apps']);

const described = (fields: string): string => fields;

/** Returns undefined if nothing worth reporting happened. `rejection` has the causes of a replacement. */
export function objectFinding(
  history: ObjectHistory,
  written: WrittenObject | undefined,
  rejection: readonly StatusCause[] = [],
): DraftFinding | undefined {
  const { before, last, exists } = history;
  const finding = (
    action: PlanAction,
    summary: DraftFinding['summary'],
    fields: readonly FieldChange[] = [],
  ): DraftFinding => ({
    action,
    subject: subjectOf(last),
    summary,
    fields,
    ...(exists ? { object: withoutBookkeeping(last) } : {}),
  });
  const wasTerminating = before?.metadata.deletionTimestamp !== undefined;
  if (written === undefined && (wasTerminating || before === undefined)) return undefined;
  if (before === undefined) return finding('creates', exists ? '' : 'and deletes it again', contentChanges({}, last));
  if (!exists) {
    const summary = wasTerminating ? 'completes a deletion that had begun' : '';
    return finding('deletes', written === undefined ? 'with its owner' : summary);
  }
  if (!wasTerminating && last.metadata.deletionTimestamp !== undefined) {
    return finding('deletes', `waits for the finalizer ${last.metadata.finalizers?.join(', ')}`);
  }
  if (written === undefined) return undefined;
  const fields = contentChanges(before, last);
  if (before.metadata.uid !== last.metadata.uid) {
    // A Job has its own UID in its selector and labels.
    const isGenerated = ({ after }: FieldChange): boolean => after === last.metadata.uid;
    const rank = ({ path }: FieldChange): number => Number(rejection.some((cause) => isCause(path, cause)));
    return finding(
      'replaces',
      described,
      fields.filter((field) => !isGenerated(field)).sort((a, b) => rank(b) - rank(a)),
    );
  }
  // The status of a built-in kind belongs to its own controller.
  const ownsStatus = [...written.requests.keys()].some((resource) => resource.endsWith('/status')) || isCustom(last);
  const status = ownsStatus ? statusChanges(before, last) : [];
  const all = [...fields, ...status];
  if (history.templateChanges > 0 && rollsPods(before, last)) {
    const inTemplate = ({ path }: FieldChange): number => Number(path.startsWith('spec.template.'));
    const cause = all.some(inTemplate) ? described : () => 'the pod template changes and changes back';
    const times = history.templateChanges > 1 ? ` (${history.templateChanges} times)` : '';
    return finding(
      'restarts',
      (text) => cause(text) + times,
      all.toSorted((a, b) => inTemplate(b) - inTemplate(a)),
    );
  }
  if (releasesPods(before, last)) return finding('restarts', (text) => `a held rollout continues: ${text}`, all);
  const [replicas = 0, finalReplicas] = [before, last].map((object) => (object as V1Deployment).spec?.replicas);
  if (rolling.has(groupKind(last)) && history.fewestReplicas < replicas) {
    const isTemporary = history.fewestReplicas !== finalReplicas;
    return finding('scales-down', isTemporary ? `to ${history.fewestReplicas} for a while` : described, all);
  }
  const passing = history.between
    .flatMap((state) => contentChanges(before, state))
    .filter(({ path }) => !fields.some((field) => field.path === path));
  if (passing.length > 0) {
    const distinct = new Map(passing.map((field) => [field.path, field])).values();
    return finding('changes', (text) => `${text}, at least for a while`, [...distinct, ...all]);
  }
  if (all.length === 0) return undefined;
  return finding(fields.length === 0 ? 'status' : 'changes', described, all);
}

/** The rejection of a StatefulSet names its whole spec, and quotes the fields that may change. */
function isCause(path: string, { field = '', message = '' }: StatusCause): boolean {
  const [inner] = /\w+/.exec(path.slice(field.length)) ?? [];
  return field.startsWith(path) || (path.startsWith(field) && !message.includes(`'${inner}'`));
}

/** Whether pods of an older revision were held, and no longer are. */
function releasesPods(before: KubeObject, last: KubeObject): boolean {
  if (!rolling.has(groupKind(last)) || heldPods(last) >= heldPods(before)) return false;
  const { replicas, currentNumberScheduled, updatedReplicas, updatedNumberScheduled } = Object(before).status ?? {};
  return (updatedReplicas ?? updatedNumberScheduled ?? 0) < (replicas ?? currentNumberScheduled ?? 0);
}

function withoutBookkeeping(object: KubeObject): KubeObject {
  const { managedFields: _, resourceVersion: __, ...metadata } = object.metadata;
  if (metadata.annotations?.[lastAppliedAnnotation] === undefined) return { ...object, metadata };
  const { [lastAppliedAnnotation]: ___, ...annotations } = metadata.annotations;
  return { ...object, metadata: { ...metadata, annotations } };
}
