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

  /** The requests without those reads. */
  neededAmong(requests: readonly TracedRequest[]): readonly TracedRequest[] {
    const objectOf = ({ resource, namespace, name }: TracedRequest): string => idOf(resource, namespace, name);
    const decidedByRead = new Set(requests.filter(needsLiveObject).map(objectOf));
    return requests.filter((request) => {
      const id = objectOf(request);
      const isOptional = request.verb === 'get' && !request.subresource && this.#isOptional.get(id) === true;
      return !isOptional || decidedByRead.has(id);
    });
  }
}

/** Without the live object, the runtime can neither repair a rejected apply nor keep a workload's replicas. */
function needsLiveObject({ verb, code, query }: TracedRequest): boolean {
  const keepsReplicas = new URLSearchParams(query).get('fieldManager') === 'k8sop-replicas';
  return verb === 'patch' && (code === 409 || code === 422 || keepsReplicas);
}

/** A request for a Namespace has its name as its namespace, too. */
function idOf(resource: string, namespace = '', name = ''): string {
  return `${resource}/${resource === 'namespaces' ? '' : namespace}/${name}`;
}
