/** A shorthand for the rules of the default roles: lists are space-separated strings. */
import type { JsonObject } from '../store/kube-object.ts';

/** Common verb sets. */
export const read = 'get list watch';
export const write = 'create delete deletecollection patch update';

/** `allow('get list', 'core apps', 'pods deployments')`; the core group is called `core`, names limit the objects. */
export function allow(verbs: string, groups: string, resources: string, names: string = ''): JsonObject {
  const rule = {
    verbs: words(verbs),
    apiGroups: words(groups).map((group) => (group === 'core' ? '' : group)),
    resources: words(resources),
  };
  return names === '' ? rule : { ...rule, resourceNames: words(names) };
}

export function allowUrls(verbs: string, urls: string): JsonObject {
  return { verbs: words(verbs), nonResourceURLs: words(urls) };
}

export const recordEvents: JsonObject = allow('create patch update', 'core events.k8s.io', 'events');

function words(text: string): string[] {
  return text
    .split(' ')
    .filter((word) => word !== '')
    .toSorted();
}
