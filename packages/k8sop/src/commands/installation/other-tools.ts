/** Recognises the objects of Helm, Argo CD and Flux by their marks, and gives the commands that remove those. */
import type { KubeObject } from '@k8sop/builders';
import type { Cluster } from './cluster.ts';

/** The labels, annotations and field managers that other tools leave on their objects. Flux installs charts through Helm. */
const otherTools: readonly (readonly [tool: string, mark: RegExp])[] = [
  ['Flux', /^(kustomize|helm)\.toolkit\.fluxcd\.io\/name$/],
  ['Helm', /^meta\.helm\.sh\/release-name$/],
  ['Argo CD', /^argocd\.argoproj\.io\/(tracking-id|instance)$|^argocd-(application-)?controller$/],
];

export function managingTool({
  metadata: { labels, annotations, managedFields = [] },
}: KubeObject): string | undefined {
  const names = [...Object.keys({ ...labels, ...annotations }), ...managedFields.map(({ manager = '' }) => manager)];
  return otherTools.find(([, mark]) => names.some((name) => mark.test(name)))?.[0];
}

export function unmarkCommands(object: KubeObject, cluster: Cluster): readonly string[] {
  const { labels = {}, annotations = {}, managedFields = [] } = object.metadata;
  const removals = (verb: string, map: object): string[] =>
    Object.keys(map)
      .filter(isMark)
      .map((key) => cluster.kubectl(verb, object, `${key}-`));
  // A field manager is renamed, because the API server ignores a patch that removes the only one.
  const renames = managedFields.flatMap(({ manager = '' }, index) => {
    if (!isMark(manager)) return [];
    const path = `/metadata/managedFields/${index}/manager`;
    return [
      { op: 'test', path, value: manager },
      { op: 'replace', path, value: `former-${manager}` },
    ];
  });
  const patch = cluster.kubectl('patch', object, '--type=json', '--patch', JSON.stringify(renames));
  // The patch comes first, because the other commands may move the entries.
  return [...(renames.length === 0 ? [] : [patch]), ...removals('label', labels), ...removals('annotate', annotations)];
}

function isMark(name: string): boolean {
  return otherTools.some(([, mark]) => mark.test(name));
}
