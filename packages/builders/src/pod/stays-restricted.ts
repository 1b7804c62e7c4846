/** The guarantee of `.restricted()`: the pod still has its settings after the edits. */
import { checkRestrictedPod } from '../check/restricted-pod.ts';
import { readAt } from '../edit/field-path.ts';
import type { V1PodSpec } from '../gen/core/v1.ts';
import type { KubeObject } from '../kinds/kind.ts';
import type { Guarantee } from '../limits/guarantee.ts';
import type { RestrictedOptions } from './restricted.ts';

/** The most dangerous first. Each has its own warning, so that one pod's root user does not hide another's privileged container. */
const settings = [
  'securityContext.privileged',
  'securityContext.runAsUser',
  'securityContext.runAsNonRoot',
  'securityContext.allowPrivilegeEscalation',
  'securityContext.capabilities',
  'securityContext.seccompProfile',
  'securityContext.readOnlyRootFilesystem',
  'volumeMounts[/tmp]',
];

/** `podPath` is the dotted path of the pod spec. */
export function staysRestricted<T extends KubeObject>(podPath: string, options: RestrictedOptions): Guarantee<T> {
  return ({ finished, isEdited }) => {
    if (!isEdited) return undefined;
    const { kind } = finished;
    const paths = unrestrictedPaths(readAt(finished, podPath.split('.')) ?? {}, podPath, options);
    const setting = settings.find((one) => paths.some((path) => path.includes(one)));
    if (setting === undefined) return undefined;
    return {
      name: 'K8SOP_LOST_LIMIT/edit-after-restricted',
      problem: `edits run after .restricted(), and the edited pod breaks its rule for ${setting}`,
      detail: paths.filter((path) => path.includes(setting)).join(', '),
      remedy:
        `To harden the edits too, move .restricted() to ${kind}.from(edited.toJSON()); ` +
        `to make an exception, move the edit to ${kind}.from(hardened.toJSON())`,
    };
  };
}

function unrestrictedPaths(pod: Partial<V1PodSpec>, podPath: string, options: RestrictedOptions): readonly string[] {
  const paths: string[] = [];
  checkRestrictedPod(pod, podPath, (path) => paths.push(path));
  for (const list of ['initContainers', 'containers'] as const) {
    for (const [index, { securityContext, volumeMounts }] of (pod[list] ?? []).entries()) {
      const at = `${podPath}.${list}[${index}]`;
      const hasTmp = volumeMounts?.some(({ mountPath }) => mountPath === '/tmp');
      if (options.tmp && !hasTmp) paths.push(`${at}.volumeMounts[/tmp]`);
      if (options.readOnlyRoot && !securityContext?.readOnlyRootFilesystem) {
        paths.push(`${at}.securityContext.readOnlyRootFilesystem`);
      }
    }
  }
  return paths;
}
