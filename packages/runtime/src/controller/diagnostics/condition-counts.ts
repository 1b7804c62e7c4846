/** The state of a controller's objects, as the gauge `k8sop_objects` shows it. */
import { conditionsOf } from '../../object/conditions.ts';
import { valueAt } from '../../object/json-pointer.ts';
import { asJson, type KubeObject } from '../../object/kube-object.ts';

const conditions = ['Ready', 'Degraded'] as const;
/** `None`: the object lacks the condition, or is a pod that has finished. */
const statuses = ['True', 'False', 'Unknown', 'None'] as const;

export interface ConditionCount {
  readonly condition: (typeof conditions)[number];
  readonly status: (typeof statuses)[number];
  readonly count: number;
}

/** One count for each condition and status, also if it is 0. */
export function conditionCounts(objects: readonly KubeObject[]): readonly ConditionCount[] {
  return conditions.flatMap((condition) => {
    const byStatus = Map.groupBy(objects, (object) => statusOf(object, condition));
    return statuses.map((status) => ({ condition, status, count: byStatus.get(status)?.length ?? 0 }));
  });
}

/** A schema may allow any status, and a label must not. */
function statusOf(object: KubeObject, type: string): ConditionCount['status'] {
  const found = conditionsOf(object).find((condition) => condition.type === type);
  if (found === undefined || isFinishedPod(object)) return 'None';
  return found.status === 'True' || found.status === 'False' ? found.status : 'Unknown';
}

/** Such a pod has `Ready=False` until it is deleted. */
function isFinishedPod(object: KubeObject): boolean {
  if (object.apiVersion !== 'v1' || object.kind !== 'Pod') return false;
  const phase = valueAt(asJson(object), ['status', 'phase']);
  return phase === 'Succeeded' || phase === 'Failed';
}
