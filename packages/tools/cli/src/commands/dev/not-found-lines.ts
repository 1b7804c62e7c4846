/** The lines of `k8sop dev` below a reconcile for its reads that found nothing, each with the effect of creating that object. */
import type { ReportedRead } from '@k8sop/runtime';
import type { DevReconcile } from './reconcile-trace.ts';

type CreationTrigger = NonNullable<DevReconcile['creationTriggers']>[number];

export function notFoundLines({ notFound = [], creationTriggers = [] }: DevReconcile): readonly string[] {
  return notFound.map((read, at) => `  not found: ${read.summary}; ${effectOfCreating(read, creationTriggers[at])}`);
}

function effectOfCreating({ kind, name }: ReportedRead, trigger: CreationTrigger = 'never'): string {
  const creating = name === undefined ? 'creating one' : 'creating it';
  switch (trigger) {
    case 'always':
      return `${creating} triggers this reconcile`;
    case 'ifMapped':
      return `${creating} triggers this reconcile only if .watches(${kind}) selects it and maps it to this object`;
    case 'ifChild':
      return `${creating} triggers this reconcile only if this object owns it`;
    case 'never':
      return `${creating} does not trigger this reconcile without { watch: true }`;
  }
}
