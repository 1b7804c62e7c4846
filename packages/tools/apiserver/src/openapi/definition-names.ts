/** The names that types have in OpenAPI documents: `core.PodSpec` is `io.k8s.api.core.v1.PodSpec`. */
import { kubernetesMinor } from '@k8sop/builders/internal/schema';
import { builtinResources, packageOf } from '../schema/bundle.ts';

const metaPackage = 'io.k8s.apimachinery.pkg.apis.meta.v1';

/** Types that the bundle writes as scalars and documents show by name. */
export const scalarDefinitions: Readonly<Record<string, string>> = {
  'date-time': `${metaPackage}.Time`,
  'date-time-micro': `${metaPackage}.MicroTime`,
  quantity: 'io.k8s.apimachinery.pkg.api.resource.Quantity',
  'int-or-string': 'io.k8s.apimachinery.pkg.util.intstr.IntOrString',
};

export const rawExtensionDefinition = 'io.k8s.apimachinery.pkg.runtime.RawExtension';
export const patchDefinition: string = `${metaPackage}.Patch`;

/** The OpenAPI name of a bundled definition, `package.Type`. */
export function openApiName(definition: string): string {
  const dot = definition.lastIndexOf('.');
  const [label = '', version = 'v1'] = definition.slice(0, dot).split('/');
  const type = definition.slice(dot + 1);
  switch (label) {
    case 'meta':
      return `${metaPackage}.${type}`;
    case 'apiextensions':
      return `io.k8s.apiextensions-apiserver.pkg.apis.apiextensions.${version}.${type}`;
    case 'apiregistration':
      return `io.k8s.kube-aggregator.pkg.apis.apiregistration.${version}.${type}`;
    default:
      return `io.k8s.api.${label}.${version}.${type}`;
  }
}

let groups: ReadonlyMap<string, string> | undefined;

/** The URL of a bundled definition in the Kubernetes API reference. */
export function referenceUrl(definition: string): string {
  groups ??= new Map(builtinResources().map(({ group, version }) => [packageOf(group, version), group]));
  const dot = definition.lastIndexOf('.');
  const path = definition.slice(0, dot);
  const [label = '', version = 'v1'] = path.split('/');
  const group = (groups.get(path) || label).replaceAll('.', '-');
  const anchor = `${definition.slice(dot + 1).toLowerCase()}-${version}-${group}`;
  return `https://kubernetes.io/docs/reference/generated/kubernetes-api/v${kubernetesMinor}/#${anchor}`;
}

/** The OpenAPI name of a custom resource: the group's labels reversed, as in `com.example.g.v1.Widget`. */
export function customResourceName(group: string, version: string, kind: string): string {
  return `${group.split('.').toReversed().join('.')}.${version}.${kind}`;
}
