/** Table cells for administrative kinds: quotas, certificate requests, admission policies, revisions, API services. */
import type { JsonObject, KubeObject } from '../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../store/read-member.ts';
import { humanDuration } from './human-duration.ts';

/** `pods: 1/10, cpu: 0/4`: the usage of each limit. @param part The names that start with `limits.`, or all others. */
export function quotaText(quota: KubeObject, part: 'requests' | 'limits'): string {
  const status = objectAt(quota, 'status');
  const used = objectAt(status, 'used');
  const limits = objectAt(status, 'hard');
  return Object.keys(limits)
    .filter((name) => name.startsWith('limits.') === (part === 'limits'))
    .toSorted()
    .map((name) => `${name}: ${textAt(used, name) || '0'}/${textAt(limits, name)}`)
    .join(', ');
}

/** `Approved,Issued` and the like. */
export function requestState(request: KubeObject): string {
  const status = objectAt(request, 'status');
  const types = new Set(objectsAt(status, 'conditions').map((condition) => textAt(condition, 'type')));
  const words = [types.has('Denied') ? 'Denied' : types.has('Approved') ? 'Approved' : 'Pending'];
  if (types.has('Failed')) words.push('Failed');
  if (textAt(status, 'certificate') !== '') words.push('Issued');
  return words.join(',');
}

export function requestedDuration(request: KubeObject): string {
  const { expirationSeconds } = objectAt(request, 'spec');
  return typeof expirationSeconds === 'number' ? humanDuration(expirationSeconds * 1000) : '<none>';
}

export function paramKindText(policy: KubeObject): string {
  const paramKind = objectAt(policy, 'spec', 'paramKind');
  return textAt(paramKind, 'kind') === ''
    ? '<unset>'
    : `${textAt(paramKind, 'apiVersion')}/${textAt(paramKind, 'kind')}`;
}

export function paramRefText(binding: KubeObject): string {
  const reference = objectAt(binding, 'spec', 'paramRef');
  const namespace = textAt(reference, 'namespace');
  if (Object.keys(reference).length === 0) return '<unset>';
  return (namespace === '' ? '' : `${namespace}/`) + textAt(reference, 'name');
}

/** `statefulset.apps/db` */
export function controllerText({ metadata }: KubeObject): string {
  const controller = metadata.ownerReferences?.find((reference) => reference.controller === true);
  if (controller === undefined) return '<none>';
  const [group, version] = controller.apiVersion.split('/');
  const kind = controller.kind.toLowerCase();
  return `${version === undefined ? kind : `${kind}.${group}`}/${controller.name}`;
}

export function claimText(volume: KubeObject): string {
  const claim = objectAt(volume, 'spec', 'claimRef');
  return Object.keys(claim).length === 0 ? '' : `${textAt(claim, 'namespace')}/${textAt(claim, 'name')}`;
}

export function serviceText(api: KubeObject): string {
  const service = objectAt(api, 'spec', 'service');
  return Object.keys(service).length === 0 ? 'Local' : `${textAt(service, 'namespace')}/${textAt(service, 'name')}`;
}

/** `True`, or `False (MissingEndpoints)`. */
export function availableText(api: KubeObject): string {
  const conditions: readonly JsonObject[] = objectsAt(objectAt(api, 'status'), 'conditions');
  const available = conditions.find((condition) => condition['type'] === 'Available');
  if (available === undefined) return 'Unknown';
  const state = textAt(available, 'status');
  return state === 'True' ? state : `${state} (${textAt(available, 'reason')})`;
}
