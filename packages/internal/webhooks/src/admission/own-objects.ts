/** The objects that the operator needs in order to start or to be deployed. No rule selects them, even if it names their namespace. */
import type { AnyKind } from '@k8sop/runtime';

/** The name and the namespace of the operator's workload. */
export interface Installation {
  readonly name: string;
  readonly namespace: string;
  /** Outside a cluster: the name that the workload has in one. */
  readonly deployedName?: string | undefined;
}

/** The hash of a pod template has no vowels. */
const hash = '[bcdfghjklmnpqrstvwxz2-9]{4,10}';
const inManifests = 'NAME(-(ca|dashboard|lease|peers|raft|root|tls|webhooks)(-.*)?)?';
const manifestKinds =
  'certificaterequests certificates issuers networkpolicies poddisruptionbudgets podmonitors prometheusrules rolebindings roles serviceaccounts services';

/** By plural, a pattern for the whole name or the whole `generateName`. */
const patterns: ReadonlyMap<string, string> = new Map([
  ['pods', `NAME-(${hash}-|[0-9]+)`],
  ['replicasets', `NAME-${hash}`],
  ['controllerrevisions', `NAME-${hash}`],
  ['deployments', 'NAME'],
  ['statefulsets', 'NAME'],
  ['persistentvolumeclaims', 'data-NAME-[0-9]+'],
  ['configmaps', 'NAME-dashboard|raft-.*|kube-root-ca[.]crt'],
  ['endpoints', 'NAME(-.*)?'],
  ['endpointslices', 'NAME(-.*)?'],
  ...manifestKinds.split(' ').map((plural) => [plural, inManifests] as const),
]);

/**
 * CEL: the request is not for an object of the operator; undefined if it has none of this kind. A named namespace may be its own, and a
 * chart learns that only when it is installed.
 */
export function notOwn(
  { plural }: AnyKind,
  { name, namespace, deployedName = name }: Installation,
): string | undefined {
  const pattern = patterns.get(plural)?.replaceAll('NAME', deployedName === name ? name : `(${name}|${deployedName})`);
  if (pattern === undefined) return undefined;
  const matches = (field: string): string =>
    `has(o.metadata.${field}) && o.metadata.${field}.matches('^(${pattern})$')`;
  return `request.namespace != '${namespace}' || ![object, oldObject].exists(o, o != null && (${matches('name')} || ${matches('generateName')}))`;
}
