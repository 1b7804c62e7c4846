/** A kind that carries a CRD from a file, as `k8sop-manifests types --own` prints it. */
import { BuilderError } from '../builder-error.ts';
import type { CustomResourceDefinition } from '../crd/custom-resource-definition.ts';
import { definitionManifest } from '../crd/definition-manifest.ts';
import type { V1CustomResourceDefinition } from '../gen/apiextensions.k8s.io/v1.ts';
import type { Manifest } from '../manifest.ts';
import type { KubeObject } from './kind.ts';
import { type KindToken, kindToken } from './kind-token.ts';

/** One version of a kind whose CRD an operator installs, like that of a `customResource`. */
export interface KindWithCrd<T> extends KindToken<T> {
  /** Whether this version has the status subresource. */
  readonly statusSubresource: boolean;
  /** The CRD, ready to apply. */
  crd(): Manifest<V1CustomResourceDefinition>;
}

/**
 * The token of one version of `crd`. The CRD is neither checked nor changed.
 * @throws BuilderError if the CRD has no such version
 */
export function kindWithCrd<T extends KubeObject>(crd: object, version: string): KindWithCrd<T> {
  const { group, names, scope, versions } = (crd as CustomResourceDefinition).spec;
  const own = versions.find(({ name }) => name === version);
  if (own === undefined) {
    const message = `version ${JSON.stringify(version)} must be one of ${versions.map(({ name }) => name).join(', ')}`;
    throw new BuilderError(`custom resource "${names.kind}"`, [{ code: 'CRD_VERSION', path: 'versions', message }]);
  }
  return Object.freeze({
    ...kindToken<T>(`${group}/${version}`, names.kind, names.plural, scope === 'Namespaced'),
    statusSubresource: Boolean(own.subresources?.status),
    crd: () => definitionManifest(crd as CustomResourceDefinition),
  });
}
