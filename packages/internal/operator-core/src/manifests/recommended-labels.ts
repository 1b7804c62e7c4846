/**
 * The `app.kubernetes.io/*` labels, on every object and on the pods. Selectors and claim templates are immutable, so they get none.
 *
 * @see https://kubernetes.io/docs/concepts/overview/working-with-objects/common-labels/
 */
import { type KubeObject, type Manifests, manifests, type ObjectMeta } from '@k8sop/builders';
import type { Deployment } from './deploy-options.ts';

export function withRecommendedLabels({ objects }: Manifests, { name, image }: Deployment): Manifests {
  const version = versionOf(image);
  const labels = {
    'app.kubernetes.io/name': name,
    'app.kubernetes.io/instance': name,
    'app.kubernetes.io/component': 'operator',
    'app.kubernetes.io/managed-by': 'k8sop',
    ...(version === '' ? {} : { 'app.kubernetes.io/version': version }),
  };
  const labelled = <T extends { readonly metadata: ObjectMeta }>(object: T): T => ({
    ...object,
    metadata: { ...object.metadata, labels: { ...object.metadata.labels, ...labels } },
  });
  const withPods = (object: KubeObject & { readonly spec?: { readonly template?: KubeObject } }): typeof object =>
    object.spec?.template === undefined
      ? object
      : { ...object, spec: { ...object.spec, template: labelled(object.spec.template) } };
  return manifests(objects.map((object) => labelled(withPods(object))));
}

/** The image's tag as a label value; empty if it has none. */
function versionOf(image: string): string {
  const [, tag = ''] = /^[^@]*:([\w.-]+)(@|$)/.exec(image) ?? [];
  return tag.slice(0, 63).replaceAll(/^[-_.]+|[-_.]+$/g, '');
}
