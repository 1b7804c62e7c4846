/** Metadata of any object: name, namespace, labels, annotations. */
import type { Report } from '../builder-error.ts';
import type { V1OwnerReference } from '../gen/meta/v1.ts';
import type { ObjectMeta } from '../kinds/kind.ts';
import { checkAnnotations, checkLabels, keyProblem } from './label-syntax.ts';
import { checkName, dnsLabel, type NameRule, subdomain } from './names.ts';

/**
 * Reports what the API rejects in any metadata; the name by its kind's own rule. Finalizers of built-in kinds have a
 * domain.
 */
export function checkMetadata(
  metadata: ObjectMeta | undefined,
  report: Report,
  rule: NameRule = subdomain,
  isCustom = false,
): void {
  if (metadata?.generateName === undefined || metadata.name !== undefined) {
    checkName(metadata?.name, rule, 'metadata.name', report);
  }
  if (metadata?.namespace !== undefined) checkName(metadata.namespace, dnsLabel, 'metadata.namespace', report);
  checkLabels(metadata?.labels, 'metadata.labels', report);
  checkAnnotations(metadata?.annotations, 'metadata.annotations', report);
  checkOwners(metadata?.ownerReferences ?? [], report);
  const finalizers = metadata?.finalizers ?? [];
  if (finalizers.includes('orphan') && finalizers.includes('foregroundDeletion')) {
    report('CONFLICT', 'metadata.finalizers', 'orphan and foregroundDeletion exclude each other');
  }
  for (const [index, finalizer] of finalizers.entries()) {
    const isStandard = ['orphan', 'foregroundDeletion', 'kubernetes'].includes(finalizer);
    if (isStandard || ((isCustom || finalizer.includes('/')) && keyProblem(finalizer) === undefined)) continue;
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
