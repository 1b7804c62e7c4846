/** Notices if one reconcile applies two workloads of one name, and a Service or PodDisruptionBudget that selects both. Sends no request. */
import { isCustom, sharedNameProblem } from '@k8sop/builders/internal';
import type { KubeObject } from '../../object/kube-object.ts';

/** The objects of one reconcile. The last apply of an object counts. */
export class SharedNames {
  readonly #objects = new Map<string, KubeObject>();
  /** By namespace. */
  readonly #selecting = new Map<string | undefined, Map<string, KubeObject>>();
  /** The namespaces and names of the other objects. */
  readonly #places = new Set<string>();
  readonly #lookup = {
    find: (kind: string, namespace: string | undefined, name: string) => this.#objects.get(idOf(kind, namespace, name)),
  };

  add(object: KubeObject): void {
    if (!mayTakePart(object)) return;
    const id = idOf(object.kind, object.metadata.namespace, object.metadata.name);
    if (selectsPods(object)) {
      const { namespace } = object.metadata;
      this.#selecting.set(namespace, (this.#selecting.get(namespace) ?? new Map()).set(id, object));
      return;
    }
    this.#objects.set(id, object);
    this.#places.add(placeOf(object));
  }

  /** The problem that `object` would add, as the last of the three. */
  problemWith(object: KubeObject): string | undefined {
    if (!mayTakePart(object)) return undefined;
    if (selectsPods(object)) return sharedNameProblem(object, this.#lookup);
    if (!this.#places.has(placeOf(object))) return undefined;
    const id = idOf(object.kind, object.metadata.namespace, object.metadata.name);
    const find = (kind: string, namespace: string | undefined, name: string): KubeObject | undefined =>
      idOf(kind, namespace, name) === id ? object : this.#lookup.find(kind, namespace, name);
    const unaffected = [...(this.#selecting.get(object.metadata.namespace)?.values() ?? [])].filter(
      (one) => sharedNameProblem(one, this.#lookup) === undefined,
    );
    return unaffected.map((one) => sharedNameProblem(one, { find })).find((problem) => problem !== undefined);
  }

  /** Each Service or PodDisruptionBudget that selects two workloads. */
  problems(): readonly { readonly object: KubeObject; readonly problem: string }[] {
    if (this.#places.size === this.#objects.size) return []; // no two have one name
    const selecting = [...this.#selecting.values()].flatMap((ofNamespace) => [...ofNamespace.values()]);
    return selecting.flatMap((object) => {
      const problem = sharedNameProblem(object, this.#lookup);
      return problem === undefined ? [] : [{ object, problem }];
    });
  }
}

function mayTakePart(object: KubeObject): boolean {
  return 'spec' in object && !isCustom(object);
}

function selectsPods({ kind }: KubeObject): boolean {
  return kind === 'Service' || kind === 'PodDisruptionBudget';
}

function placeOf({ metadata }: KubeObject): string {
  return idOf('', metadata.namespace, metadata.name);
}

function idOf(kind: string, namespace = '', name = ''): string {
  return `${kind}/${namespace}/${name}`;
}
