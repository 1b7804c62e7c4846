/**
 * Compares a call of `ctx` in the sources with what the loaded operator declares. A manager's controllers share one role and their caches,
 * but each declares the kinds that it applies and prunes.
 */
import { groupOf } from '@k8sop/builders/internal';
import { kindOf, Namespace } from '@k8sop/builders/kinds';
import { declaredKinds, declaresWrites, isMetadataOnly, isSameKind, mayApplyUndeclared } from '@k8sop/runtime/internal';
import { type DeployedSpec, partsOf, type UsedVerb } from '../operator-settings.ts';
import { reconciles } from '../operator-spec.ts';
import { applyVerbs, usesCall } from './missing-declarations.ts';
import { permissionsOf } from './rbac.ts';

/** A call of `ctx` for one kind. */
export interface ContextCall {
  readonly file: string;
  readonly line: number;
  readonly method: 'apply' | 'delete' | 'get' | 'list' | 'prune';
  /** Set if the call is a `ctx.applyAll`, which applies or prunes this kind. */
  readonly within?: 'applyAll';
  readonly apiVersion: string;
  readonly kind: string;
  /** The kind of `ctx.resource`, if the type of `ctx` names one. */
  readonly owner: string | undefined;
  /** The source text of each option, without quotes. Undefined if the syntax does not show which options the call has. */
  readonly options: Readonly<Record<string, string>> | undefined;
}

type KindName = Pick<ContextCall, 'apiVersion' | 'kind'>;

const watchVerbs = ['list', 'watch'] as const;

/** Whether a controller of this operator or manager has a reconcile function. */
export function requiresDeclarations(operator: object): boolean {
  return specsOf(operator).some(reconciles);
}

/**
 * The declaration that `call` lacks, such as `.owns(Service)`. Undefined if a controller that could make the call is allowed to.
 *
 * If `calls` apply or delete undeclared children of that kind, all calls for that kind get the one declaration that allows them all.
 */
export function missingDeclarationFor(
  operator: object,
  call: ContextCall,
  calls: readonly ContextCall[] = [call],
): string | undefined {
  const specs = specsOf(operator);
  const missing = callersOf(specs, call).map((caller) => missingFor(caller, specs, call));
  if (missing.includes(undefined)) return undefined;
  const ofChildren = calls.filter(
    (other) => isSameKind(other, call) && other.owner === call.owner && writesUndeclaredChild(operator, other),
  );
  if (ofChildren.length === 0 || call.options?.['owned'] === 'false') return missing[0];
  const deletes = call.method === 'prune' || ofChildren.some(({ method }) => method === 'delete');
  return deletes ? `.owns({ kind: ${call.kind}, deletable: true })` : `.owns(${call.kind})`;
}

/**
 * Whether `call` applies or deletes a child that no controller has declared. It runs with an administrator's permissions, but not with the
 * generated role.
 */
export function writesUndeclaredChild(operator: object, { method, options, ...call }: ContextCall): boolean {
  const isOfChild = method === 'apply' || (method === 'delete' && options !== undefined);
  if (!isOfChild || options?.['owned'] === 'false') return false;
  const callers = callersOf(specsOf(operator), call);
  return callers.length > 0 && callers.every((caller) => mayApplyUndeclared(caller, call));
}

function callersOf(specs: readonly DeployedSpec[], { owner }: Pick<ContextCall, 'owner'>): readonly DeployedSpec[] {
  return specs.filter((spec) => reconciles(spec) && [undefined, spec.kind.kind].includes(owner));
}

function missingFor(caller: DeployedSpec, specs: readonly DeployedSpec[], call: ContextCall): string | undefined {
  const { kind, options } = call;
  const isOwnKind = isSameKind(caller.kind, call);
  const isOwned = caller.owns.some((owned) => isSameKind(owned.kind, call));
  const deletable = `.owns({ kind: ${kind}, deletable: true })`;
  const isWatched = options?.['watch'] === 'true';
  const usesOf = (target: KindName, needed: readonly UsedVerb[]): string | undefined => {
    const verbs = needed.filter((verb) => !grants(specs, target, verb));
    return verbs.length === 0 ? undefined : usesCall({ kind: target.kind, verbs });
  };
  const uses = (...needed: UsedVerb[]): string | undefined => usesOf(call, needed);
  switch (call.method) {
    case 'apply':
      if (!isOwnKind && !declaresWrites(caller, call))
        return options?.['owned'] === 'false' ? usesCall({ kind, verbs: applyVerbs }) : `.owns(${kind})`;
      return grants(specs, call, 'patch') ? undefined : uses(...applyVerbs);
    case 'prune':
      return isOwned && grants(specs, call, 'delete') ? undefined : deletable;
    case 'delete':
      if (isOwnKind || options === undefined || ![undefined, 'true'].includes(options['owned'])) return uses('delete');
      if (isOwned) return grants(specs, call, 'delete') ? undefined : deletable;
      if (options['owned'] === 'true' || declaresWrites(caller, call)) return uses('get', 'delete');
      return `${deletable} for a child, or else ${[uses('delete'), 'the option { owned: false }'].filter(Boolean).join(' and ')}`;
    case 'list': {
      const verbs = isWatched ? watchVerbs : (['list'] as const);
      const selectsNamespaces = ![undefined, 'undefined', '{}'].includes(options?.['namespaceSelector']);
      const ofNamespaces = selectsNamespaces ? usesOf(Namespace, verbs) : undefined;
      return `${uses(...verbs) ?? ''}${ofNamespaces ?? ''}` || undefined;
    }
    case 'get': {
      const isCached = options?.['from'] !== 'live' && specs.some((spec) => cachesWhole(spec, call));
      return isCached ? undefined : uses('get', ...(isWatched ? watchVerbs : []));
    }
  }
}

/** Whether the role has `verb` for some objects of the kind. The types show no name and no namespace. */
function grants(specs: readonly DeployedSpec[], { apiVersion, kind }: KindName, verb: UsedVerb): boolean {
  const group = groupOf(apiVersion);
  const declared = specs.flatMap(declaredKinds).find((one) => one.kind === kind && groupOf(one.apiVersion) === group);
  const { plural } = declared ?? kindOf(apiVersion, kind) ?? {};
  return specs
    .flatMap(permissionsOf)
    .some(
      (one) => [group, '*'].includes(one.group) && [plural, '*'].includes(one.resource) && one.verbs.includes(verb),
    );
}

/** An owned kind does not count, because `.owns()` grants `get` anyway. */
function cachesWhole(spec: DeployedSpec, call: ContextCall): boolean {
  if (reconciles(spec) && isSameKind(spec.kind, call)) return true;
  return spec.watches.some((watched) => isSameKind(watched.kind, call) && !isMetadataOnly(watched));
}

function specsOf(operator: object): readonly DeployedSpec[] {
  return partsOf(operator).controllers.map(({ spec }) => spec);
}
