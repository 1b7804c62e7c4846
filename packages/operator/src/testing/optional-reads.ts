/** The reads that the runtime does without where RBAC forbids them, such as the one before an apply. */
import type { TracedRequest } from '@k8sop/apiserver';
import { resourceName } from '@k8sop/builders/internal';
import type { ObjectKey, ResourceKind } from '@k8sop/runtime';

export class OptionalReads {
  /** By object: whether every `get` of it was optional. */
  readonly #isOptional = new Map<string, boolean>();

  note(kind: ResourceKind, { namespace, name }: ObjectKey, isOptional: boolean): void {
    const id = idOf(resourceName(kind), namespace, name);
    if (this.#isOptional.get(id) !== false) this.#isOptional.set(id, isOptional);
  }

  has({ verb, resource, subresource, namespace, name }: TracedRequest): boolean {
    return verb === 'get' && !subresource && this.#isOptional.get(idOf(resource, namespace, name)) === true;
  }
}

/** A request for a Namespace has its name as its namespace, too. */
function idOf(resource: string, namespace = '', name = ''): string {
  return `${resource}/${resource === 'namespaces' ? '' : namespace}/${name}`;
}
