/** The options of `ctx.list` as the objects that they select. Pure. */
import type { KubeObject } from '../../object/kube-object.ts';
import { parseLabelSelector } from '../../object/label-selector.ts';
import { listSelector } from '../../object/list-selector.ts';
import type { ResourceKind } from '../../object/resource-kind.ts';
import { selectorText } from '../../object/selector-text.ts';
import type { ListOptions } from '../contract/context.ts';
import type { ControllerSpec } from '../contract/controller-spec.ts';
import type { Selection } from '../sources/selection-index.ts';
import { assertListNamespace, assertListOptionsAgree } from './handler-mistakes.ts';

const call = 'ctx.list()';

/** The API server gives each Namespace this label. */
const nameLabel = 'kubernetes.io/metadata.name';

/** @throws RuntimeError `OPTION_INVALID` */
export function listSelection(
  spec: ControllerSpec,
  owner: KubeObject,
  kind: ResourceKind,
  options: ListOptions,
): Selection {
  assertListOptionsAgree(kind, options);
  const labels = listSelector(options, call, kind.kind);
  if (options.watch === true && labels !== undefined) parseLabelSelector(labels); // a watch must not get a malformed one
  const ownerUid = options.owned === true ? (owner.metadata.uid ?? '') : undefined;
  if (options.namespaceSelector !== undefined) {
    const place = { call, kind: kind.kind, isList: true };
    const selected = selectorText(options.namespaceSelector, 'namespaceSelector', place);
    parseLabelSelector(selected);
    return { labels, ownerUid, namespaceLabels: amongOwnNamespaces(spec, selected) };
  }
  const own = options.allNamespaces === true ? undefined : owner.metadata.namespace;
  const namespace = kind.namespaced ? (options.namespace ?? own) : undefined;
  assertListNamespace(kind, options, namespace);
  return { labels, ownerUid, namespace };
}

/** Undefined if the operator's namespaces all match and are known without reading a Namespace. */
function amongOwnNamespaces({ namespaces, namespaceSelector }: ControllerSpec, selected: string): string | undefined {
  if (selected === '') return namespaceSelector || undefined;
  const own = namespaces.length > 0 ? `${nameLabel} in (${namespaces.join()})` : namespaceSelector;
  return own ? `${selected},${own}` : selected;
}
