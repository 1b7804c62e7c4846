/** `pod-security-restricted`: the restricted Pod Security Standard. */
import { checkRestrictedPod } from '../check/restricted-pod.ts';
import type { KubeObject } from '../kinds/kind.ts';
import type { Inventory } from './inventory.ts';
import type { ReportFinding } from './lint-rule.ts';

/** Reports what Pod Security admission at level *restricted* would reject. */
export function lintPodSecurity(object: KubeObject, inventory: Inventory, report: ReportFinding): void {
  for (const { spec, path } of inventory.podsOf(object)) {
    checkRestrictedPod(spec, path, (at, message) => report('pod-security-restricted', at, message));
  }
}
