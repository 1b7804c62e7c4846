/** The result of a plan: what a new version of an operator would do to the objects of a cluster. */
import type { KubeObject } from '@k8sop/runtime';
import type { FieldChange } from '@k8sop/runtime/internal';

export type { FieldChange } from '@k8sop/runtime/internal';

/** What an upgrade does to one object. */
export type PlanAction =
  /** The pod template of a Deployment, StatefulSet or DaemonSet changes, or a rollout that was held continues. */
  | 'restarts'
  /** The object is deleted and created again. */
  | 'replaces'
  | 'deletes'
  /** A workload gets fewer replicas. */
  | 'scales-down'
  /** The new CRD or `.validate()` rejects a stored object, or the API server rejects the new CRD. */
  | 'rejects'
  /** The new CRD prunes fields of a stored object. */
  | 'drops'
  /** The object's last reconcile failed, the cluster denies the write, or the release leaves the object broken. */
  | 'fails'
  /** The object's reconciles write again and again without time passing, or keep changing a child that triggers them. */
  | 'loops'
  /** The object has the annotation `k8sop.dev/paused`, and is reconciled all the same. */
  | 'resumes'
  | 'creates'
  | 'changes'
  /** Only the status changes. */
  | 'status'
  /** The plan cannot predict this, or does not know it to be harmless. */
  | 'unknown';

/** Names an object. */
export interface PlanSubject {
  readonly apiVersion: string;
  readonly kind: string;
  readonly namespace?: string;
  readonly name: string;
}

/** One effect on one object. Secret values are masked. */
export interface Finding {
  readonly action: PlanAction;
  /** Absent if the finding is about the whole plan. */
  readonly subject?: PlanSubject;
  /** Such as `env REGISTRY_URL added`. Empty if the action says it all. */
  readonly summary: string;
  readonly fields: readonly FieldChange[];
  /** The object at the end of the plan, without managedFields, if the operator wrote it. */
  readonly object?: KubeObject;
}

/** What an upgrade would do to the cluster: the result of `planUpdate`, and of `k8sop plan --json`. */
export interface Plan {
  /** Such as `cluster prod`, or the path of a snapshot. */
  readonly source: string;
  /** How many objects were read: the operator's own by kind, their children, and all others. */
  readonly read: {
    readonly primaries: Readonly<Record<string, number>>;
    readonly children: number;
    readonly others: number;
  };
  /** Simulated time, in milliseconds. */
  readonly horizonMs: number;
  /** Disruptive findings come first and `unknown` ones last. Empty if the upgrade changes nothing. */
  readonly findings: readonly Finding[];
  /** Whether a finding has an action other than `creates`, `changes`, `status` and `unknown`. */
  readonly disruptive: boolean;
  /** Whether a finding has the action `unknown`. */
  readonly unknown: boolean;
  /** With a baseline: how many findings were left out because the installed release has them too. */
  readonly inBaseline?: number;
  /** For how many objects a handler has read `ctx.planning`, if for any. The plan lacks whatever the handler then skipped. */
  readonly partlySimulated?: number;
}

/** The actions that make a plan disruptive. Only for k8sop's own packages. */
export const disruptiveActions: readonly PlanAction[] = [
  'restarts',
  'replaces',
  'deletes',
  'scales-down',
  'rejects',
  'drops',
  'fails',
  'loops',
  'resumes',
];
const order: readonly PlanAction[] = [...disruptiveActions, 'creates', 'changes', 'status', 'unknown'];

/** Whether `action` makes a plan disruptive. Only for k8sop's own packages. */
export function isDisruptive(action: PlanAction): boolean {
  return disruptiveActions.includes(action);
}

/** Drops repeated notes, and sorts the findings, so that two plans of one snapshot can be compared line by line. */
export function planOf(facts: Pick<Plan, 'source' | 'read' | 'horizonMs'>, findings: readonly Finding[]): Plan {
  const sorted = findings
    .map((finding) => {
      const { action, subject, summary } = finding;
      const rank = order.indexOf(action).toString(36);
      return { finding, key: [rank, subject?.kind, subject?.namespace, subject?.name, summary].join(' ') };
    })
    .sort((a, b) => (a.key < b.key ? -1 : Number(a.key > b.key)))
    .filter(({ key }, index, all) => key !== all[index - 1]?.key || all[index]?.finding.fields.length !== 0)
    .map(({ finding }) => finding);
  return {
    ...facts,
    disruptive: findings.some(({ action }) => isDisruptive(action)),
    unknown: findings.some(({ action }) => action === 'unknown'),
    findings: sorted,
  };
}

export function subjectOf({ apiVersion, kind, metadata: { namespace, name = '' } }: KubeObject): PlanSubject {
  return { apiVersion, kind, ...(namespace === undefined ? {} : { namespace }), name };
}

/** A finding without fields. */
export function note(action: PlanAction, summary: string, subject?: PlanSubject): Finding {
  return { action, ...(subject === undefined ? {} : { subject }), summary, fields: [] };
}

/** `NetworkPolicies` for `NetworkPolicy`. */
export function pluralOf(kind: string): string {
  if (kind === 'Endpoints') return kind;
  return kind.replace(/(?<=[^aeiou])y$/, 'ie').replace(/(?:s|x|ch|sh)$/, '$&e') + 's';
}
