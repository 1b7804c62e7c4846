/** The CRDs that the manifests install. None is omitted silently, because Helm would delete it with all its objects. */
import type { ManifestsInput } from '@k8sop/builders';
import { groupOf } from '@k8sop/builders/internal';
import { sameJson } from '@k8sop/builders/internal/syntax';
import { type AnyKind, RuntimeError } from '@k8sop/runtime';
import {
  type ControllerSpec,
  controllerName,
  type DefinedKind,
  definedKinds,
  isDefinedKind,
} from '@k8sop/runtime/internal';

/**
 * The CRDs that the kinds carry, each once.
 * @throws RuntimeError `OPTION_INVALID` for two definitions of one CRD, and for a CRD that seems to be another project's
 */
export function ownCrds(specs: readonly ControllerSpec[]): readonly ManifestsInput[] {
  const domains = specs.flatMap(({ kind }) => (isDefinedKind(kind) ? [domainOf(kind)] : []));
  const byName = new Map<string, DefinedKind>();
  for (const kind of definedKinds(specs)) {
    const name = controllerName(kind);
    const earlier = byName.get(name);
    if (earlier !== undefined && !sameJson(earlier.crd().toJSON(), kind.crd().toJSON()))
      throw invalid(`two definitions of the CRD ${name} differ; define the kind once`);
    if (domains.length > 0 && !domains.includes(domainOf(kind)) && !statesOwnership(kind)) throw foreignCrd(kind);
    byName.set(name, kind);
  }
  return [...byName.values()].map((kind) => kind.crd() as ManifestsInput);
}

/** The last two labels of the group. */
function domainOf({ apiVersion }: AnyKind): string {
  return groupOf(apiVersion).split('.').slice(-2).join('.');
}

/** `kindWithCrd()` says that a CRD is the operator's own. Only the token of `customResource()` has a builder. */
function statesOwnership(kind: DefinedKind): boolean {
  return !('builder' in kind);
}

function foreignCrd(kind: DefinedKind): RuntimeError {
  const own = `kindWithCrd(${kind.kind}.crd().toJSON(), '${kind.apiVersion.split('/')[1]}')`;
  const remedy = `For another project's kind, generate its token with k8sop-manifests types; for your own, declare ${own}`;
  return invalid(
    `the manifests would replace the CRD ${controllerName(kind)}, whose domain no reconciled kind has. ${remedy}`,
  );
}

function invalid(problem: string): RuntimeError {
  return new RuntimeError('OPTION_INVALID', `manifests: ${problem}`);
}
