/** Compares what an operator did in a test with what its manifests grant, in calls that its author can add or remove. */
import type { TracedRequest } from '@k8sop/apiserver';
import { groupOf } from '@k8sop/builders/internal';
import * as builtIn from '@k8sop/builders/kinds';
import { requestVerbs, type DeployedSpec, type UsedVerb } from '@k8sop/operator-core';
import {
  declarationOf,
  type MissingUse,
  type Permission,
  permissionsOf,
  usesCall,
} from '@k8sop/operator-core/manifests';
import { type AnyKind } from '@k8sop/runtime';
import { includesGroup } from '@k8sop/runtime/internal';

/** The result of `t.rbac()`. */
export interface RightsReport {
  /** Permissions that the operator needed and its manifests do not grant: `.uses(Secret, ['get'])`. */
  readonly missing: readonly string[];
  /** Permissions that the manifests grant and the operator did not use: `.uses(Job, ['delete'])`, or `.owns(Service)` when it applied none. */
  readonly unused: readonly string[];
}

/** One verb on one object; an apply that creates the object counts as two. */
interface Act extends Pick<TracedRequest, 'namespace' | 'name'> {
  readonly group: string;
  readonly resource: string;
  readonly verb: UsedVerb;
}

/** `requests`: all that the operator sent. */
export function reportRbac(specs: readonly DeployedSpec[], requests: readonly TracedRequest[]): RightsReport {
  const acts = requests.flatMap(actsOf);
  const unused = new Set(specs.flatMap((spec) => [...unusedCalls(spec, acts), ...unusedGroups(spec, acts)]));
  return { missing: missingCalls(specs, acts, usesCall), unused: [...unused] };
}

/** The `missing` of the report as advice, which also names `.owns()`. */
export function missingDeclarations(
  specs: readonly DeployedSpec[],
  requests: readonly TracedRequest[],
): readonly string[] {
  return missingCalls(specs, requests.flatMap(actsOf), declarationOf);
}

function actsOf(request: TracedRequest): readonly Act[] {
  // Discovery, schemas and reviews of one's own permissions are open to every user.
  if (request.resource === '' || request.resource.startsWith('selfsubject')) return [];
  const query = new URLSearchParams(request.query);
  // A content patch needs what its apply needs, and an operator can do without the removal of its entry.
  if (query.get('fieldManager')?.endsWith('/apply')) return [];
  const [plural = '', ...group] = request.resource.split('.');
  const resource = [plural, request.subresource].filter(Boolean).join('/');
  // RBAC takes the name of a list or a watch from its field selector.
  const selected = /(?:^|,)metadata\.name==?([^,]+)/.exec(query.get('fieldSelector') ?? '')?.[1];
  const act = {
    ...request,
    name: request.name ?? selected,
    group: group.join('.'),
    resource,
    verb: request.verb as UsedVerb,
  };
  return request.verb === 'patch' && request.code === 201 ? [act, { ...act, verb: 'create' }] : [act];
}

function allows(permission: Permission, { group, resource, verb, namespace, name = '' }: Act): boolean {
  const isWithin = permission.namespaces === undefined || permission.namespaces.includes(namespace ?? '');
  const isNamed = permission.names.length === 0 || permission.names.includes(name);
  return (
    (permission.group === group || permission.group === '*') &&
    matchesResource(permission.resource, resource) &&
    permission.verbs.includes(verb) &&
    isWithin &&
    isNamed
  );
}

/** As in RBAC, a wildcard alone also matches all subresources. */
function matchesResource(granted: string, resource: string): boolean {
  return granted === '*' || granted === resource || granted === resource.replace(/^[^/]+/, '*');
}

function missingCalls(
  specs: readonly DeployedSpec[],
  all: readonly Act[],
  callOf: (use: MissingUse) => string,
): readonly string[] {
  const permissions = specs.flatMap(permissionsOf);
  const acts = all.filter((act) => !permissions.some((permission) => allows(permission, act)));
  const isElsewhere = (act: Act): boolean =>
    permissions
      // No namespace extends `kindsIn` to a cluster-scoped kind.
      .filter(({ resource }) => Boolean(act.namespace) || !resource.startsWith('*'))
      .some((permission) => allows({ ...permission, namespaces: undefined }, act));
  const namespaces = acts.filter(isElsewhere).map(({ namespace = '' }) => `.namespaces('${namespace}')`);
  const byTarget = Map.groupBy(
    acts.filter((act) => !isElsewhere(act)),
    ({ group, resource }) => `${resource}.${group}`,
  );
  const uses = [...byTarget.values()].flatMap(([act, ...more]) => {
    if (act === undefined) return [];
    const [plural = '', subresource] = act.resource.split('/');
    const verbs = [act, ...more].map(({ verb }) => verb);
    return [callOf({ kind: kindNameOf(plural, act.group, specs), verbs, subresource })];
  });
  return [...new Set([...namespaces, ...uses])];
}

function unusedCalls({ owns, uses = [] }: DeployedSpec, acts: readonly Act[]): readonly string[] {
  const did = (kind: AnyKind, verb: UsedVerb, subresource?: string): boolean => {
    const resource = [kind.plural, subresource].filter(Boolean).join('/');
    return acts.some((act) => act.verb === verb && act.group === groupOf(kind.apiVersion) && act.resource === resource);
  };
  return [
    ...owns.filter(({ kind }) => !did(kind, 'patch')).map(({ kind }) => `.owns(${kind.kind})`),
    ...uses.flatMap(({ kind, verbs, subresource }) => {
      const idle = verbs.filter((verb) => requestVerbs.includes(verb) && !did(kind, verb, subresource));
      return idle.length === 0 ? [] : [usesCall({ kind: kind.kind, verbs: idle, subresource })];
    }),
  ];
}

function unusedGroups(
  { kind, ownedGroups = [], usedGroups = [] }: DeployedSpec,
  acts: readonly Act[],
): readonly string[] {
  // Every operator sends requests for its own kind and for events.
  const isRoutine = ({ group, resource }: Act): boolean =>
    group === 'events.k8s.io' || (group === groupOf(kind.apiVersion) && resource.split('/')[0] === kind.plural);
  const others = acts.filter((act) => !isRoutine(act));
  const did = (group: string, verb: string, subresource?: string): boolean =>
    others.some(
      (act) =>
        act.verb === verb &&
        includesGroup([{ groups: [group] }], act.group) &&
        matchesResource(subresource ? `*/${subresource}` : '*', act.resource),
    );
  const unowned = ownedGroups.flatMap(({ groups }) => groups).filter((group) => !did(group, 'patch'));
  return [
    ...unowned.map((group) => `.owns(kindsIn('${group}'))`),
    ...usedGroups.flatMap(({ groups, verbs, subresource }) =>
      groups.flatMap((group) => {
        const idle = verbs.filter((verb) => !did(group, verb, subresource));
        return idle.length === 0 ? [] : [usesCall({ kind: `kindsIn('${group}')`, verbs: idle, subresource })];
      }),
    ),
  ];
}

/** The kind's name, or its plural if the kind is unknown here. */
function kindNameOf(plural: string, group: string, specs: readonly DeployedSpec[]): string {
  const tokens = Object.values(builtIn).filter((token) => 'plural' in token) as readonly AnyKind[];
  const kinds = [...specs.flatMap(kindsOf), ...tokens];
  return kinds.find((known) => known.plural === plural && groupOf(known.apiVersion) === group)?.kind ?? plural;
}

/** All kinds that a controller is for, owns or watches. */
export function kindsOf({ kind, owns, watches }: DeployedSpec): readonly AnyKind[] {
  return [kind, ...[...owns, ...watches].map((other) => other.kind)];
}
