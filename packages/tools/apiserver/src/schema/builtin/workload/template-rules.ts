/** The rules that all workloads share: a selector, and a pod template that it selects. */
import { isJsonObject, type JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import type { JsonValue } from '../../schema-node.ts';
import type { Place } from '../../rules/place.ts';
import { checkTemplate } from '../pod/pod-spec-rules.ts';
import { isEmptySelector, isUsable, labelSelector, selectorMatches } from '../selector-rules.ts';

export interface SelectingKind {
  /** As in `empty selector is invalid for deployment`. */
  readonly name: string;
  /** As in `activeDeadlineSeconds in ReplicaSet is not Supported`. */
  readonly template: string;
  /** The message for an invalid selector. @default none */
  readonly unusable?: string;
  readonly isSelectorRequired: boolean;
}

/** The selector, and a template that it selects. */
export function checkSelection(spec: JsonObject, at: Place, kind: SelectingKind): void {
  const { selector } = spec;
  const place = at.field('selector');
  const isGiven = selector !== undefined && selector !== null;
  if (!isGiven && kind.isSelectorRequired) place.required();
  labelSelector(selector, place);
  if (isEmptySelector(selector)) place.invalid(selector, `empty selector is invalid for ${kind.name}`);
  if (!isUsable(selector)) {
    if (kind.unusable === undefined) checkSelectedTemplate(spec, at, kind);
    else place.invalid(selector, kind.unusable);
    return;
  }
  checkLabels(selector, spec, at);
  checkSelectedTemplate(spec, at, kind);
}

export function checkLabels(selector: JsonValue | undefined, spec: JsonObject, at: Place): void {
  const labels = objectAt(spec, 'template', 'metadata', 'labels');
  if (isEmptySelector(selector) || selectorMatches(selector, labels)) return;
  const shown = Object.keys(labels).length === 0 ? null : labels;
  const place = at.field('template.metadata.labels');
  place.invalid(shown, '`selector` does not match template `labels`');
}

function checkSelectedTemplate(spec: JsonObject, at: Place, kind: SelectingKind): void {
  const template = objectAt(spec, 'template');
  const claims = objectsAt(spec, 'volumeClaimTemplates').map((claim) => textAt(objectAt(claim, 'metadata'), 'name'));
  checkTemplate(template, at.field('template'), claims);
  checkLongRunningPods(objectAt(template, 'spec'), at.field('template.spec'), kind.template);
}

/** Long-running pods restart always, and have no deadline. */
export function checkLongRunningPods(spec: JsonObject, at: Place, kind: string): void {
  const policy = textAt(spec, 'restartPolicy');
  if (policy !== 'Always') at.field('restartPolicy').notSupported(policy, ['Always']);
  if (spec['activeDeadlineSeconds'] !== undefined) {
    at.field('activeDeadlineSeconds').forbidden(`activeDeadlineSeconds in ${kind} is not Supported`);
  }
}

/** Numbers of a status: none negative, none above the total it is a part of. */
export function checkCounts(
  status: JsonValue | undefined,
  at: Place,
  { counts, parts = [], ready }: { counts: readonly string[]; parts?: readonly string[]; ready?: string },
): void {
  if (!isJsonObject(status)) return;
  const number = (name: string): number => (typeof status[name] === 'number' ? status[name] : 0);
  for (const name of counts) {
    if (number(name) < 0) at.field(name).invalid(number(name), 'must be greater than or equal to 0');
  }
  for (const name of parts) {
    if (number(name) > number('replicas')) {
      at.field(name).invalid(number(name), 'cannot be greater than status.replicas');
    }
  }
  if (ready !== undefined && number('availableReplicas') > number('readyReplicas')) {
    at.field('availableReplicas').invalid(number('availableReplicas'), `cannot be greater than ${ready}`);
  }
}
