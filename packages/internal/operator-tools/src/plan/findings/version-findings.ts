/** What still refers to a version that the new CRD removes or no longer serves. */
import { groupOf } from '@k8sop/builders/internal';
import type { V1CustomResourceDefinition as Crd } from '@k8sop/builders/k8s/apiextensions.k8s.io/v1';
import type { KubeObject } from '@k8sop/runtime';
import { remainderAnnotation } from '@k8sop/webhooks';
import { parseJson } from '@k8sop/webhooks/tools';
import { type Finding, note, subjectOf } from '../plan.ts';

/** `objects` are all that were copied. `installed` is undefined if it could not be read. */
export function versionFindings(
  installed: Crd | undefined,
  { spec: { group, names, versions, conversion } }: Crd,
  objects: readonly KubeObject[],
): readonly Finding[] {
  const isOfKind = (typed: Pick<KubeObject, 'apiVersion' | 'kind'>): boolean =>
    typed.kind === names.kind && groupOf(typed.apiVersion) === group;
  const versionOf = ({ apiVersion = '' }: { readonly apiVersion?: string }): string =>
    apiVersion.slice(group.length + 1);
  const isServed = (name: string): boolean => versions.some((one) => one.name === name && one.served);
  const wasServed = (name: string): boolean =>
    installed?.spec.versions.some((one) => one.name === name && one.served) ?? true;
  return objects.flatMap((object) => {
    const { ownerReferences = [], managedFields = [], annotations = {} } = object.metadata;
    const findings: Finding[] = [];
    const report = (action: Finding['action'], found: readonly string[], summary: (list: string) => string): void => {
      if (found.length > 0) findings.push(note(action, summary([...new Set(found)].join(', ')), subjectOf(object)));
    };
    report(
      'fails',
      ownerReferences
        .filter(isOfKind)
        .map(versionOf)
        .filter((name) => !isServed(name)),
      (list) =>
        `its owner reference names ${list}, which is not served, so the garbage collector may delete it; first run k8sop migrate, and fix the children that it lists`,
    );
    if (!isOfKind(object)) return findings;
    report(
      'rejects',
      managedFields.map(versionOf).filter((name) => !versions.some((one) => one.name === name)),
      (list) =>
        `its managedFields name ${list}, which is removed, so every apply fails; keep it with served: false until k8sop migrate has run`,
    );
    const converts = conversion?.strategy === 'Webhook';
    report(
      'drops',
      Object.keys(Object(parseJson(annotations[remainderAnnotation]))).filter(
        (name) => wasServed(name) && !(converts && isServed(name)),
      ),
      (list) =>
        `fields that only ${list} has, kept in the annotation ${remainderAnnotation}, can no longer be read; keep ${list} and its conversion, or remove the fields first`,
    );
    return findings;
  });
}
