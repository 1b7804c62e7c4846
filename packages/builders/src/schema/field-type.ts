/** Which type the Kubernetes API gives to the value at a path. */
import { typeOfKind } from './definitions.ts';
import { anyDefinitionOf } from './further-definitions.ts';

/**
 * The type of the value at `path` in a built-in kind, such as `q` for the quantity at
 * `['spec', 'resources', 'requests', 'storage']`; undefined for other kinds and unknown fields. An item of a list is one step of the
 * path, whatever its name. The letters are those of `definitions.ts`.
 */
export function fieldType(
  object: { readonly apiVersion: string; readonly kind: string },
  path: readonly string[],
): string | undefined {
  let type: string | undefined = typeOfKind(object.apiVersion, object.kind);
  for (const step of path) {
    if (type === undefined) return undefined;
    const isCollection: boolean = type.startsWith('[') || type.startsWith('{');
    type = isCollection ? type.slice(1) : anyDefinitionOf(type)?.fields.get(step)?.type;
  }
  return type;
}

const podSpecPaths = ['spec.template.spec', 'spec.jobTemplate.spec.template.spec', 'template.spec', 'spec'].map(
  (path) => path.split('.'),
);

/** The path of the pod spec in a Pod, or in a built-in kind that has a pod template; undefined for other kinds. */
export function podSpecPath(object: {
  readonly apiVersion: string;
  readonly kind: string;
}): readonly string[] | undefined {
  return podSpecPaths.find((path) => fieldType(object, path) === '@core.PodSpec');
}
