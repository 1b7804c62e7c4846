/** Recognises the objects of Helm, Argo CD and Flux by their marks, and gives the commands that remove those. */
import type { KubeObject } from '@k8sop/builders';
import { isWorkload } from '../workload.ts';
import type { Cluster } from './cluster.ts';

/** The labels, annotations and field managers that other tools leave on their objects. Flux installs charts through Helm. */
const otherTools: readonly (readonly [tool: string, mark: RegExp])[] = [
  ['Flux', /^(kustomize|helm)\.toolkit\.fluxcd\.io\/name$/],
  ['Helm', /^meta\.helm\.sh\/release-name$/],
  ['Argo CD', /^argocd\.argoproj\.io\/(tracking-id|instance)$|^argocd-(application-)?controller$/],
];

/** It marks nothing alone, but a deploy would report its removal as a lost setting. */
const helmNamespace = 'meta.helm.sh/release-namespace';

export function managingTool({
  metadata: { labels, annotations, managedFields = [] },
}: KubeObject): string | undefined {
  const names = [...Object.keys({ ...labels, ...annotations }), ...managedFields.map(({ manager = '' }) => manager)];
  return otherTools.find(([, mark]) => names.some((name) => mark.test(name)))?.[0];
}

/** Whether this is the workload of a chart that `k8sop manifests --helm` wrote. */
export function isOfOwnChart(object: KubeObject): boolean {
  if (!isWorkload(object) || !hasChartLabels(object)) return false;
  const { metadata, spec } = object.spec.template;
  return metadata?.labels?.['app'] === object.metadata.name && spec.containers.some(({ name }) => name === 'operator');
}

function hasChartLabels({ metadata: { labels = {} } }: KubeObject): boolean {
  return labels['app.kubernetes.io/managed-by'] === 'Helm' && labels['app.kubernetes.io/component'] === 'operator';
}

export function unmarkCommands(objects: readonly KubeObject[], cluster: Cluster): readonly string[] {
  const isOwnChart = objects.some(isOfOwnChart);
  return objects.flatMap((object) => commandsFor(object, isOwnChart ? transferFromHelm(object) : [], cluster));
}

/** A JSON patch that gives Helm's fields to the field manager of a deploy, which can then change and remove them. */
function transferFromHelm(object: KubeObject): readonly object[] {
  const { managedFields = [] } = object.metadata;
  const index = managedFields.findIndex(({ manager }) => manager === 'helm');
  const isApplied = managedFields.some(({ manager, operation }) => manager === 'kubectl' && operation === 'Apply');
  if (index === -1 || isApplied || !hasChartLabels(object)) return [];
  const entry = `/metadata/managedFields/${index}`;
  return [
    { op: 'test', path: `${entry}/manager`, value: 'helm' },
    { op: 'replace', path: `${entry}/manager`, value: 'kubectl' },
    { op: 'replace', path: `${entry}/operation`, value: 'Apply' },
  ];
}

function commandsFor(object: KubeObject, transfer: readonly object[], cluster: Cluster): readonly string[] {
  const { labels = {}, annotations = {}, managedFields = [] } = object.metadata;
  const removals = (verb: string, map: object): string[] =>
    Object.keys(map)
      .filter((key) => isMark(key) || key === helmNamespace)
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
  const operations = [...transfer, ...renames];
  const patch = cluster.kubectl('patch', object, '--type=json', '--patch', JSON.stringify(operations));
  // The patch comes first, because the other commands may move the entries.
  return [
    ...(operations.length === 0 ? [] : [patch]),
    ...removals('label', labels),
    ...removals('annotate', annotations),
  ];
}

function isMark(name: string): boolean {
  return otherTools.some(([, mark]) => mark.test(name));
}
