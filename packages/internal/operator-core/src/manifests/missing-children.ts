/** Warns of a forgotten `.owns()`, which would otherwise first show as a 403 in the cluster. */
import { isDisabled, resourceName } from '@k8sop/builders/internal';
import type { WarningName } from '../own-warnings.ts';
import { type DeployedSpec, partsOf } from '../operator-settings.ts';
import { reconciles } from '../operator-spec.ts';

const name: WarningName = 'K8SOP_NO_CHILDREN';

/**
 * The warning for an operator or a manager whose controllers declare no other kind than their own. Correct operators meet it too, so
 * only commands print it, and `.manifests()` does not pass it to `onWarning`.
 */
export function missingChildrenWarnings(operator: object): readonly string[] {
  const specs = partsOf(operator).controllers.map(({ spec }) => spec);
  if (isDisabled(name) || !specs.some(reconciles) || specs.some(declaresOtherKind)) return [];
  return [
    `the role allows no children, so ctx.apply of another kind is forbidden (403); declare each kind of child, as in .owns(Deployment). If the operator has no children, set NODE_OPTIONS=--disable-warning=${name} in env of k8sop.config.ts`,
  ];
}

function declaresOtherKind({
  kind,
  owns,
  ownedGroups = [],
  watches,
  uses = [],
  usedGroups = [],
}: DeployedSpec): boolean {
  if ([owns, ownedGroups, usedGroups].some((declared) => declared.length > 0)) return true;
  return [...watches, ...uses].some((declared) => resourceName(declared.kind) !== resourceName(kind));
}
