/** `object-size`: objects that `kubectl apply` refuses, because it keeps a copy of each in an annotation. */
import type { KubeObject } from '../kinds/kind.ts';
import type { Inventory } from './inventory.ts';
import type { ReportFinding } from './lint-rule.ts';
import { builderProblems } from './single-object.ts';

/** Most bytes of all annotations of an object together. */
const MAX_ANNOTATION_BYTES = 262_144;

/** Checks what the copy would take. */
export function lintSize(object: KubeObject, _inventory: Inventory, report: ReportFinding): void {
  const bytes = new TextEncoder().encode(JSON.stringify(object)).length;
  if (bytes <= MAX_ANNOTATION_BYTES) return;
  if (builderProblems(object).some(({ code }) => code === 'SIZE')) return; // `invalid-object`: no flag helps
  const message = `${bytes} bytes; above ${MAX_ANNOTATION_BYTES} \`kubectl apply\` needs --server-side`;
  report('object-size', '', message);
}
