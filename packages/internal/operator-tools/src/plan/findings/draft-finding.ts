/** The last step of every finding: masks Secret values, and only then describes the fields, so that no summary shows a part of one. */
import { type KubeObject } from '@k8sop/runtime';
import { describeFields } from '@k8sop/runtime/internal';
import { isSecret } from '../input/snapshot.ts';
import type { FieldChange, Finding } from '../plan.ts';
import { maskedValue, type SecretMask } from './secret-mask.ts';

/** Stands for the description of the fields while the rest of a summary is masked. */
const fieldsPlaceholder = '\0\uffff';

/** A finding whose values are not masked yet. */
export interface DraftFinding extends Omit<Finding, 'summary'> {
  /** A function receives the description of the fields. */
  readonly summary: string | ((fields: string) => string);
  /** How many of the fields that description covers. @default all */
  readonly describedFields?: number;
}

/** Moves a finding to `unknown`. Without `reason`, another finding explains why its cause cannot be predicted. */
export function uncertain(draft: DraftFinding, reason?: string): DraftFinding {
  const verb = { status: 'change status', 'scales-down': 'scale down', restarts: 'restart pods' }[
    draft.action as string
  ];
  const summary = (fields: string): string =>
    [`may ${verb ?? draft.action.slice(0, -1)}`, summaryOf(draft, fields)].filter(Boolean).join(': ') +
    (reason === undefined ? '' : `; ${reason}`);
  return { ...draft, action: 'unknown', summary };
}

export function maskedFinding(draft: DraftFinding, mask: SecretMask): Finding {
  const { object, describedFields, ...rest } = draft;
  const fields = maskedFields(draft.subject, draft.fields, mask);
  const description = (): string => describeFields(fields.slice(0, describedFields));
  const summary = mask.text(summaryOf(draft, fieldsPlaceholder)).replace(fieldsPlaceholder, description);
  return { ...rest, summary, fields, ...(object === undefined ? {} : { object: maskedObject(object, mask) }) };
}

/** The fields of `subject`, without the data of a Secret, and without the values that `mask` knows. */
export function maskedFields(
  subject: Pick<KubeObject, 'apiVersion' | 'kind'> | undefined,
  fields: readonly FieldChange[],
  mask: SecretMask,
): readonly FieldChange[] {
  const holdsSecrets = subject !== undefined && isSecret({ ...subject, metadata: {} });
  return fields.map(({ path, ...values }) => {
    const isData = holdsSecrets && /^data\b|last-applied-configuration/.test(path);
    const masked = Object.entries(values).map(([side, value]) => [side, isData ? maskedValue : mask.json(value)]);
    return { path: mask.name(path), ...Object.fromEntries(masked) };
  });
}

export function summaryOf({ summary }: DraftFinding, fields: string): string {
  return typeof summary === 'string' ? summary : summary(fields);
}

/** The object keeps its identity, even if a Secret holds its name. */
function maskedObject({ apiVersion, kind, metadata, ...content }: KubeObject, mask: SecretMask): KubeObject {
  const { name = '', namespace, ...rest } = metadata;
  const identity = namespace === undefined ? { name } : { name, namespace };
  return { apiVersion, kind, metadata: { ...identity, ...mask.json(rest) }, ...mask.json(content) };
}
