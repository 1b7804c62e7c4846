/** `pod-security-restricted`: the restricted Pod Security Standard. */
import { checkRestrictedAnnotations, checkRestrictedPod } from '../check/restricted-pod.ts';
import type { KubeObject } from '../kinds/kind.ts';
import type { Inventory } from './inventory.ts';
import type { ReportFinding } from './lint-rule.ts';

/** Reports what Pod Security admission at level *restricted* would reject. */
export function lintPodSecurity(object: KubeObject, inventory: Inventory, report: ReportFinding): void {
  const deny = (at: string, message: string): void => report('pod-security-restricted', at, message);
  for (const { spec, path } of inventory.podsOf(object)) {
    checkRestrictedPod(spec, path, deny);
    checkRestrictedAnnotations(object, path, deny);
  }
}
