/**
 * Warns if an object is deleted before it has its controller's finalizer. Such a test passes with any `.onDelete()`.
 * It reads the API server's stored changes, because a request of its own would change the test's timing and consume injected faults.
 */
import type { StoredChange } from '@k8sop/apiserver';
import { groupOf } from '@k8sop/builders/internal';
import { warnOnce } from './own-warnings.ts';
import { type ControllerSpec, parseLabelSelector } from '@k8sop/runtime/internal';
import type { KubeObject } from '@k8sop/runtime';
import { memberOf } from '@k8sop/webhooks/tools';

export class SkippedCleanups {
  readonly #specs: readonly ControllerSpec[];
  readonly #namespaces = new Map<string | undefined, KubeObject>();

  constructor(specs: readonly ControllerSpec[]) {
    this.#specs = specs.filter(({ onDelete }) => onDelete !== undefined);
  }

  record(change: StoredChange): void {
    const { before, after } = change as { readonly before?: KubeObject; readonly after?: KubeObject };
    if (after?.apiVersion === 'v1' && after.kind === 'Namespace') this.#namespaces.set(after.metadata.name, after);
    if (!isLive(before) || isLive(after)) return;
    if (!this.#specs.some((spec) => this.#selects(spec, before) && !holdsFinalizer(spec, before))) return;
    const problem = `${before.kind} ${before.metadata.name} was deleted before it had the operator's finalizer, so .onDelete() never ran`;
    warnOnce('K8SOP_CLEANUP_SKIPPED', problem, `${problem}; call await t.idle() before the deletion`);
  }

  #selects(spec: ControllerSpec, object: KubeObject): boolean {
    return (
      spec.kind.kind === object.kind &&
      groupOf(spec.kind.apiVersion) === groupOf(object.apiVersion) &&
      this.#watchesNamespace(spec, object.metadata.namespace) &&
      matchesLabels(spec.labelSelector, object) &&
      matchesFields(spec, object)
    );
  }

  #watchesNamespace({ namespaces, namespaceSelector }: ControllerSpec, name: string | undefined): boolean {
    if (name === undefined) return true;
    if (namespaceSelector === undefined) return namespaces.length === 0 || namespaces.includes(name);
    const namespace = this.#namespaces.get(name);
    return namespace !== undefined && matchesLabels(namespaceSelector, namespace);
  }
}

function isLive(object: KubeObject | undefined): object is KubeObject {
  return object !== undefined && object.metadata.deletionTimestamp === undefined;
}

function holdsFinalizer({ finalizer, earlier }: ControllerSpec, { metadata }: KubeObject): boolean {
  const own = [finalizer, ...(earlier?.finalizers ?? [])];
  return metadata.finalizers?.some((name) => own.includes(name)) === true;
}

function matchesLabels(selector: string | undefined, { metadata }: KubeObject): boolean {
  return selector === undefined || parseLabelSelector(selector)(metadata.labels ?? {});
}

/** False where only the API server knows: for another stored version, an escaped value, or an absent field. */
function matchesFields({ fieldSelector, kind }: ControllerSpec, object: KubeObject): boolean {
  if (fieldSelector === undefined) return true;
  if (kind.apiVersion !== object.apiVersion || fieldSelector.includes('\\')) return false;
  return fieldSelector.split(',').every((term) => {
    const [path = '', operator, wanted] = term.split(/(!=|==?)/);
    const value = path.split('.').reduce<unknown>(memberOf, object);
    if (typeof value !== 'string' && typeof value !== 'number' && typeof value !== 'boolean') return false;
    const isEqual = String(value) === wanted;
    return operator === '!=' ? !isEqual : isEqual;
  });
}
