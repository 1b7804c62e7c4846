/** The stored objects that the new release's `.validate()` would deny on their next edit. The API server does not check them before. */
import type { V1ValidatingWebhookConfiguration as Configuration } from '@k8sop/builders/k8s/admissionregistration.k8s.io/v1';
import { isStatusError, type KubeClient, type KubeObject, type ResourceKind } from '@k8sop/runtime';
import { type Finding, note, pluralOf, subjectOf } from '../plan.ts';

const batchSize = 32;
const nextEditMark = 'k8sop.dev/next-edit';

/** Whether a webhook of the operator calls its author's handlers. The others guard conversions. */
export function callsHandlers({ name }: { readonly name: string }): boolean {
  return /^(validate|default|mutate)\b/.test(name);
}

/** Most handlers are called only for a change of the spec. In the copy, they are also called for the mark of `nextEditFindings`. */
export function seeingNextEdits(configuration: KubeObject): KubeObject {
  const copy = structuredClone(configuration) as Configuration;
  for (const condition of (copy.webhooks ?? []).filter(callsHandlers).flatMap((one) => one.matchConditions ?? [])) {
    if (!condition.expression.includes('oldObject.spec')) continue;
    condition.expression += ` || has(object.metadata.annotations) && '${nextEditMark}' in object.metadata.annotations`;
  }
  return copy;
}

/** Edits each object of the copy in a dry run, so that selectors and `.defaults()` apply as in a cluster. */
export async function nextEditFindings(
  client: KubeClient,
  kind: ResourceKind,
  objects: readonly KubeObject[],
  signal: AbortSignal,
): Promise<readonly Finding[]> {
  const findings: Finding[] = [];
  const edit = async (object: KubeObject): Promise<void> => {
    const { deletionTimestamp, name = '', namespace } = object.metadata;
    if (deletionTimestamp !== undefined) return;
    const patch = { metadata: { annotations: { [nextEditMark]: '' } } };
    const key = namespace === undefined ? { name } : { name, namespace };
    try {
      await client.mergePatch({ ...kind, apiVersion: object.apiVersion }, key, patch, { dryRun: true, signal });
    } catch (error) {
      if (!isStatusError(error)) throw error;
      const [, reason] = /admission webhook "[^"]*" denied the request: (.*)/s.exec(error.message) ?? [];
      // crd-findings.ts reports what the schema or the conversion rejects.
      if (reason === undefined || reason.startsWith('cannot convert')) return;
      const summary = `.validate() denies its next edit: ${reason}; fix the object first, or allow values that \`previous\` has`;
      findings.push(note('rejects', summary, subjectOf(object)));
    }
  };
  for (let start = 0; start < objects.length; start += batchSize) {
    if (findings.some(({ summary }) => summary.includes('the webhook failed: timed out'))) {
      return [...findings, note('unknown', `.validate() timed out, so not all ${pluralOf(kind.kind)} were checked`)];
    }
    await Promise.all(objects.slice(start, start + batchSize).map(edit));
  }
  return findings;
}
