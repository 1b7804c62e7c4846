/** The advice for a node that RBAC keeps from its membership ConfigMap. */
import { isStatusError } from '@k8sop/runtime';
import { serverTexts } from '@k8sop/runtime/internal';
import type { RaftSettings } from '../settings/raft-settings.ts';

/** The verb that RBAC has forbidden. Undefined for other errors: a quota and an admission policy also respond with 403. */
export function forbiddenVerb(error: unknown): string | undefined {
  return isStatusError(error, 403) ? serverTexts.forbidden.exec(error.message)?.[1] : undefined;
}

/** The rules are YAML on one line, without double quotes, so that they can be copied from a JSON log into a Role. */
export function rbacAdvice({
  namespace,
  clusterName,
  set,
}: Pick<RaftSettings, 'namespace' | 'clusterName' | 'set'>): string {
  const rules = [
    "{apiGroups: [''], resources: [configmaps], verbs: [create]}",
    `{apiGroups: [''], resources: [configmaps], resourceNames: ['raft-${clusterName}'], verbs: [get, patch]}`,
    `{apiGroups: [apps], resources: [statefulsets], resourceNames: ['${set}'], verbs: [get]}`,
  ];
  return `bind a Role in namespace ${namespace} to this pod's service account, with rules: [${rules.join(', ')}]. No restart is needed`;
}
