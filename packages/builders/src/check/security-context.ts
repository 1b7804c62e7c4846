/** Security settings of pods and containers. */
import type { Report } from '../builder-error.ts';
import type { V1PodSecurityContext, V1SecurityContext } from '../gen/core/v1.ts';
import { checkDuplicates } from './duplicates.ts';
import { join } from './join.ts';
import { checkWhole } from './numbers.ts';

const identities = ['runAsUser', 'runAsGroup'] as const;
const sysctl = /^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;

/** Reports what the API rejects in the settings of a container. */
export function checkSecurityContext(context: V1SecurityContext, path: string, report: Report): void {
  checkShared(context, path, report);
  if (context.allowPrivilegeEscalation !== false) return;
  // The API looks for this spelling alone: with SYS_ADMIN, which runtimes also accept, such containers do run.
  const isAdmin = context.capabilities?.add?.includes('CAP_SYS_ADMIN') === true;
  const what = context.privileged === true ? 'a privileged container' : isAdmin ? 'CAP_SYS_ADMIN' : undefined;
  if (what === undefined) return;
  report('CONFLICT', join(path, 'allowPrivilegeEscalation'), `${what} cannot have allowPrivilegeEscalation: false`);
}

/** Reports what the API rejects in the settings of a pod. */
export function checkPodSecurityContext(context: V1PodSecurityContext, path: string, report: Report): void {
  checkShared(context, path, report);
  checkWhole(context.fsGroup, join(path, 'fsGroup'), report);
  const { sysctls = [], supplementalGroups = [] } = context;
  for (const [index, group] of supplementalGroups.entries()) {
    checkWhole(group, `${join(path, 'supplementalGroups')}[${index}]`, report);
  }
  checkDuplicates(sysctls, ({ name }) => name, 'parameter', join(path, 'sysctls'), report);
  for (const [index, { name }] of sysctls.entries()) {
    if (sysctl.test(name ?? '')) continue;
    report('NAME', `${join(path, 'sysctls')}[${index}].name`, `"${name}" is not a valid sysctl name`);
  }
}

function checkShared(context: V1SecurityContext & V1PodSecurityContext, path: string, report: Report): void {
  for (const field of identities) checkWhole(context[field], join(path, field), report);
  for (const field of ['seccompProfile', 'appArmorProfile'] as const) {
    const { type, localhostProfile } = context[field] ?? {};
    const at = join(path, `${field}.localhostProfile`);
    const isMissing = field === 'seccompProfile' ? localhostProfile === undefined : !localhostProfile;
    if (type === 'Localhost' && isMissing)
      report('REQUIRED', at, 'the type Localhost needs the path of a profile on the node');
    if (type !== 'Localhost' && localhostProfile) report('CONFLICT', at, 'only the type Localhost has a profile');
    if (localhostProfile?.split('/').includes('..')) report('NAME', at, "the profile must not contain '..'");
    if (field === 'seccompProfile' && localhostProfile?.startsWith('/'))
      report('NAME', at, 'the path must be relative');
  }
}
