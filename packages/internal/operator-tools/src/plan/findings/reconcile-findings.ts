/** Findings about reconciles rather than objects: failures, loops, ended pauses, and the reasons why a reconcile cannot be predicted. */
import { type ControllerSpec, describeLoop, pausedAnnotation, redactedMessageOf } from '@k8sop/runtime/internal';
import { type KubeObject, RequeueError } from '@k8sop/runtime';
import { groupKind } from '../identity.ts';
import { type Finding, note, type PlanSubject, pluralOf } from '../plan.ts';
import type { ObjectRecord } from '../observation/reconcile-monitor.ts';
import type { Unknowns } from '../observation/unknowns.ts';
import { type DraftFinding, uncertain } from './draft-finding.ts';

export interface Reconciles {
  readonly specs: readonly ControllerSpec[];
  /** As they were copied. */
  readonly objects: readonly KubeObject[];
  /** By `scopeId`. */
  readonly records: ReadonlyMap<string, ObjectRecord>;
  readonly unknowns: Unknowns;
}

/** The embedded server has its own address families and ranges, which the real cluster may not share. */
const ofNetwork = /not configured (on this cluster|for dual-stack)|is not in the valid range/;
const ignoredPause = `the annotation ${pausedAnnotation} is ignored; call .pausable(), or remove the annotation`;

export function reconcileFindings({ specs, objects, records, unknowns }: Reconciles): readonly DraftFinding[] {
  const subjectOf = (id: string): PlanSubject | undefined => {
    const [controller, key = ''] = id.split(' ');
    const kind = specs.find(({ name }) => name === controller)?.kind;
    const [name = '', namespace] = key.split('/').reverse();
    return kind && { apiVersion: kind.apiVersion, kind: kind.kind, ...(namespace ? { namespace } : {}), name };
  };
  // A call that was blocked while the module loaded, or in a webhook, may be the only cause.
  const failure = (finding: Finding): DraftFinding => (unknowns.has('') ? uncertain(finding) : finding);
  const findings: DraftFinding[] = [...unknowns.entries()].flatMap(([id, reasons]) =>
    [...reasons].map((reason) => note('unknown', id === '' ? `${reason}, outside a reconcile` : reason, subjectOf(id))),
  );
  for (const [id, { error, stopped, loop, hasWritten, ignoresPause }] of records) {
    if (ignoresPause) findings.push(note('resumes', ignoredPause, subjectOf(id)));
    if (unknowns.has(id)) continue;
    if (stopped === 'loops' || loop !== undefined) {
      const summary = loop === undefined ? 'keeps writing although no time passes' : describeLoop(loop);
      findings.push(note('loops', summary, subjectOf(id)));
    }
    if (error === undefined || stopped !== undefined) continue;
    const message = redactedMessageOf(error);
    if (ofNetwork.test(message))
      findings.push(note('unknown', `depends on the cluster's network: ${message}`, subjectOf(id)));
    else if (!(error instanceof RequeueError)) findings.push(failure(note('fails', message, subjectOf(id))));
    else if (hasWritten) findings.push(note('unknown', `still waiting at the horizon: ${message}`, subjectOf(id)));
  }
  // A controller that could not start must not look like one that changes nothing.
  const active = new Set([...records.keys()].map((id) => id.split(' ', 1)[0]));
  const isWatched = ({ kind, namespaces }: ControllerSpec, object: KubeObject): boolean =>
    groupKind(object) === groupKind(kind) &&
    (!kind.namespaced || namespaces.length === 0 || namespaces.includes(object.metadata.namespace ?? ''));
  const idle = specs.filter((spec) => !active.has(spec.name) && objects.some((one) => isWatched(spec, one)));
  return [
    ...findings,
    ...idle.map(({ name, kind }) =>
      note('unknown', `${name} reconciled none of the ${pluralOf(kind.kind)}; see k8sop plan --logs`),
    ),
  ];
}
