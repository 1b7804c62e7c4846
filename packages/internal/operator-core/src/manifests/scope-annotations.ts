/** Annotations of the workload for commands that do not have the installed release's module: a later plan, and an uninstall. */
import { type Manifests, manifests } from '@k8sop/builders';
import type { DeployedSpec } from '../operator-settings.ts';

/** The finalizers that the release sets or adopts, separated by commas. */
export const finalizersAnnotation = 'k8sop.dev/finalizers';
/** The namespace selectors of its controllers with finalizers, separated by semicolons. An empty one matches all namespaces. */
export const namespaceSelectorsAnnotation = 'k8sop.dev/namespace-selectors';

export function withScopeAnnotations(bundle: Manifests, specs: readonly DeployedSpec[]): Manifests {
  const finalizersOf = ({ finalizer, earlier }: DeployedSpec): string[] =>
    [finalizer ?? [], earlier?.finalizers ?? []].flat();
  const holders = specs.filter((spec) => finalizersOf(spec).length > 0);
  if (holders.length === 0) return bundle;
  const selectors = [...new Set(holders.map(({ namespaceSelector = '' }) => namespaceSelector))].join(';');
  const annotations = {
    [finalizersAnnotation]: [...new Set(holders.flatMap(finalizersOf))].join(),
    ...(selectors === '' ? {} : { [namespaceSelectorsAnnotation]: selectors }),
  };
  return manifests(
    bundle.objects.map((object) =>
      object.kind === 'Deployment' || object.kind === 'StatefulSet'
        ? {
            ...object,
            metadata: { ...object.metadata, annotations: { ...object.metadata.annotations, ...annotations } },
          }
        : object,
    ),
  );
}
