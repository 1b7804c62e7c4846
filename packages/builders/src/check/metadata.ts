/** Metadata of any object: name, namespace, labels, annotations. */
import type { Report } from '../builder-error.ts';
import type { V1OwnerReference } from '../gen/meta/v1.ts';
import type { ObjectMeta } from '../kinds/kind.ts';
import { checkAnnotations, checkLabels, keyProblem } from './label-syntax.ts';
import { checkName, dnsLabel, type NameRule } from './names.ts';

/** How the metadata of kinds differs. */
export interface MetadataRules {
  readonly name: NameRule;
  /** The API server clears the namespace of a cluster-scoped object. */
  readonly namespaced: boolean;
  /** Whether a finalizer may lack a domain. */
  readonly hasPlainFinalizers: boolean;
}

/** Reports what the API rejects in any metadata. */
export function checkMetadata(metadata: ObjectMeta | undefined, report: Report, rules: MetadataRules): void {
  if (metadata?.generateName === undefined || metadata.name !== undefined) {
    checkName(metadata?.name, rules.name, 'metadata.name', report);
  }
  if (rules.namespaced && metadata?.namespace !== undefined)
    checkName(metadata.namespace, dnsLabel, 'metadata.namespace', report);
  checkLabels(metadata?.labels, 'metadata.labels', report);
  checkAnnotations(metadata?.annotations, 'metadata.annotations', report);
  checkOwners(metadata?.ownerReferences ?? [], report);
  const finalizers = metadata?.finalizers ?? [];
  if (finalizers.includes('orphan') && finalizers.includes('foregroundDeletion')) {
    report('CONFLICT', 'metadata.finalizers', 'orphan and foregroundDeletion exclude each other');
  }
  for (const [index, finalizer] of finalizers.entries()) {
    const isStandard = ['orphan', 'foregroundDeletion', 'kubernetes'].includes(finalizer);
    if (isStandard || ((rules.hasPlainFinalizers || finalizer.includes('/')) && keyProblem(finalizer) === undefined))
      continue;
    report(
      'NAME',
      `metadata.finalizers[${index}]`,
      `"${finalizer}" must be a domain and a name, such as example.com/cleanup`,
    );
  }
}

function checkOwners(owners: readonly V1OwnerReference[], report: Report): void {
  if (owners.filter(({ controller }) => controller).length > 1) {
    report('CONFLICT', 'metadata.ownerReferences', 'only one owner can be the controller');
  }
}
