/** `object-size`: objects that `kubectl apply` rejects, because it stores a copy of each in an annotation. */
import type { KubeObject } from '../kinds/kind.ts';
import type { Inventory } from './inventory.ts';
import type { ReportFinding } from './lint-rule.ts';
import { builderProblems } from './single-object.ts';

/** The maximum total size of an object's annotations, in bytes. */
const maxAnnotationBytes = 262_144;

/** Checks the size of the `last-applied-configuration` annotation. */
export function lintSize(object: KubeObject, _inventory: Inventory, report: ReportFinding): void {
  const bytes = new TextEncoder().encode(JSON.stringify(object)).length;
  if (bytes <= maxAnnotationBytes) return;
  if (builderProblems(object).some(({ code }) => code === 'SIZE')) return; // `invalid-object`: no flag helps
  const message = `${bytes} bytes; above ${maxAnnotationBytes} \`kubectl apply\` needs --server-side`;
  report('object-size', '', message);
}
