/** The parts of a manifest that restrict nothing. Builders reject them, so an import omits them, which keeps the meaning. */
import { readAt } from '../edit/field-path.ts';
import type { V1NetworkPolicy } from '../gen/networking.k8s.io/v1.ts';
import type { V1ClusterRole } from '../gen/rbac.authorization.k8s.io/v1.ts';
import type { KubeObject } from '../kinds/kind.ts';
import { emptyLists } from '../limits/empty-lists.ts';
import { ignoredDirections } from '../network/policy-types.ts';

export interface DeadPart {
  readonly path: string;
  readonly message: string;
}

export function deadParts(object: KubeObject): readonly DeadPart[] {
  const empty = emptyLists(object).map(({ path }) => omitted(path, 'Kubernetes reads this empty list as "all"'));
  return [...empty, ...deadRules(object)];
}

export function withoutDeadParts(object: KubeObject): KubeObject {
  const copy = structuredClone(object);
  for (const { path } of deadParts(object)) {
    const keys = path.split(/[.[\]]+/);
    Reflect.deleteProperty(readAt(copy, keys.slice(0, -1)) as object, keys.at(-1) as string);
  }
  return copy;
}

function deadRules(object: KubeObject): readonly DeadPart[] {
  switch (`${object.apiVersion} ${object.kind}`) {
    case 'networking.k8s.io/v1 NetworkPolicy': {
      const directions = ignoredDirections((object as V1NetworkPolicy).spec ?? {});
      return directions.map((direction) => omitted(`spec.${direction}`, 'policyTypes lacks this direction'));
    }
    case 'rbac.authorization.k8s.io/v1 ClusterRole': {
      const { aggregationRule, rules } = object as V1ClusterRole;
      return aggregationRule && rules?.length ? [omitted('rules', 'aggregation overwrites them')] : [];
    }
    default:
      return [];
  }
}

function omitted(path: string, reason: string): DeadPart {
  return { path, message: `omitted, because ${reason}` };
}
