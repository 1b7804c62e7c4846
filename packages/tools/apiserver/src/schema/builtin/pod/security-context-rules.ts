/** core/v1 SecurityContext and PodSecurityContext: the user and privileges of containers. */
import type { JsonObject } from '../../../store/kube-object.ts';
import { objectAt, objectsAt, textAt } from '../../../store/read-member.ts';
import {
  alwaysOneOf,
  between,
  type Check,
  each,
  fields,
  type ObjectCheck,
  oneOf,
  repeated,
  required,
} from '../../rules/checks.ts';
import type { Place } from '../../rules/place.ts';
import { descendingPath, named, subdomain } from '../../rules/text-checks.ts';
import { containersOf, type PodFacts } from './pod-facts.ts';

const userId: Check = between(0, 2 ** 31 - 1);

const profileTypes = ['Localhost', 'RuntimeDefault', 'Unconfined'];

/** core/v1 SeccompProfile */
const seccompProfile: Check = fields(
  { type: required(oneOf(...profileTypes), 'type is required when seccompProfile is set') },
  (profile, at) => {
    const file = profile['localhostProfile'];
    const place = at.field('localhostProfile');
    if (profile['type'] !== 'Localhost') {
      if (file !== undefined) place.invalid(profile, 'can only be set when seccomp type is Localhost');
    } else if (file === undefined) place.required('must be set when seccomp type is Localhost');
    else descendingPath(file, place);
  },
);

const longestPath = 4095;

/** core/v1 AppArmorProfile */
const appArmorProfile: Check = fields(
  { type: required(oneOf(...profileTypes), 'type is required when appArmorProfile is set') },
  (profile, at) => {
    const file = profile['localhostProfile'];
    const place = at.field('localhostProfile');
    if (profile['type'] === 'RuntimeDefault' || profile['type'] === 'Unconfined') {
      if (file !== undefined) place.invalid(file, 'can only be set when AppArmor type is Localhost');
    } else if (profile['type'] === 'Localhost') {
      const name = typeof file === 'string' ? file : '';
      if (name.trim() !== name) place.invalid(name, 'must not be padded with whitespace');
      else if (name === '') place.required('must be set when AppArmor type is Localhost');
      if (name.length > longestPath) place.tooLong(longestPath);
    }
  },
);

const credentialSpecLimitBytes = 64 * 1024;

/** `DOMAIN\user` */
const windowsUser: Check = named((text) => {
  const parts = text.split('\\');
  const [domain, user = ''] = parts.length === 1 ? [undefined, text] : parts;
  if (text === '') return ['runAsUserName cannot be an empty string'];
  if (/\p{Cc}/u.test(text)) return ['runAsUserName cannot contain control characters'];
  if (parts.length > 2) return ['runAsUserName cannot contain more than one backslash'];
  const problems: string[] = [];
  if ((domain ?? '').length >= 256) problems.push("runAsUserName's Domain length must be under 256 characters");
  const isDomain =
    /^[^\\/:*?"<>|.][^\\/:*?"<>|]{0,14}$|^[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?(\.[a-z0-9]([a-z0-9-]{0,61}[a-z0-9])?)*$/i;
  if (domain !== undefined && !isDomain.test(domain)) {
    problems.push("runAsUserName's Domain doesn't match the NetBios nor the DNS format");
  }
  if (user === '') problems.push("runAsUserName's User cannot be empty");
  if (user.length > 104) problems.push("runAsUserName's User length must not be longer than 104 characters");
  if (/^[. ]+$/.test(user)) problems.push("runAsUserName's User cannot contain only periods or spaces");
  if (/["/\\:;|=,+*?<>@[\]]/.test(user)) {
    problems.push(`runAsUserName's User cannot contain the following characters: "/\\:;|=,+*?<>@[]`);
  }
  return problems;
});

/** core/v1 WindowsSecurityContextOptions */
const windowsOptions: Check = fields({
  gmsaCredentialSpecName: subdomain,
  gmsaCredentialSpec: named((text) => {
    if (text === '') return ['gmsaCredentialSpec cannot be an empty string'];
    return text.length > credentialSpecLimitBytes ? ['gmsaCredentialSpec size must be under 64 KiB'] : [];
  }),
  runAsUserName: windowsUser,
});

const noEscalation: ObjectCheck = (context, at) => {
  if (context['allowPrivilegeEscalation'] !== false) return;
  const added = objectAt(context, 'capabilities')['add'];
  if (context['privileged'] === true) {
    at.invalid(context, 'cannot set `allowPrivilegeEscalation` to false and `privileged` to true');
  }
  if (Array.isArray(added) && added.includes('CAP_SYS_ADMIN')) {
    at.invalid(context, 'cannot set `allowPrivilegeEscalation` to false and `capabilities.Add` CAP_SYS_ADMIN');
  }
};

export const containerSecurityContext: Check<PodFacts> = fields<PodFacts>(
  {
    runAsUser: userId,
    runAsGroup: userId,
    procMount: (value, at) => {
      alwaysOneOf('Default', 'Unmasked')(value ?? 'Default', at);
      if (value === 'Unmasked' && at.about.sharesHostUsers) {
        at.invalid(value, '`hostUsers` must be false to use `Unmasked`');
      }
    },
    seccompProfile,
    windowsOptions,
    appArmorProfile,
  },
  noEscalation,
);

const kernelParameter = /^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$/;

/** core/v1 Sysctl list: kernel parameters of the pod's own namespaces. */
const sysctls: ObjectCheck = (context, at) => {
  const names = objectsAt(context, 'sysctls').map((sysctl) => textAt(sysctl, 'name'));
  const isRepeated = repeated(names);
  for (const [index, name] of names.entries()) {
    const place = at.field('sysctls').index(index).field('name');
    if (name === '') place.required();
    else if (name.length > 253 || !kernelParameter.test(name)) {
      const pattern = String.raw`^([a-z0-9]([-_a-z0-9]*[a-z0-9])?[\./])*[a-z0-9]([-_a-z0-9]*[a-z0-9])?$`;
      place.invalid(name, `must have at most 253 characters and match regex ${pattern}`);
    } else if (isRepeated[index]) place.duplicate(name);
  }
};

export const podSecurityContext: Check = fields(
  {
    fsGroup: userId,
    runAsUser: userId,
    runAsGroup: userId,
    supplementalGroups: each(userId),
    fsGroupChangePolicy: oneOf('Always', 'OnRootMismatch'),
    supplementalGroupsPolicy: oneOf('Merge', 'Strict'),
    seLinuxChangePolicy: oneOf('MountOption', 'Recursive'),
    seccompProfile,
    windowsOptions,
    appArmorProfile,
  },
  sysctls,
);

// --- what depends on the pod's namespaces and operating system ------------------------------------------------------

const sharedNetworkSysctl = /^net[./]/;
const sharedIpcSysctl = /^(kernel[./](shm|msg|sem)|fs[./]mqueue[./])/;

/** Pods that share the host's namespaces can't set sysctls in them. */
export const hostNamespaces: ObjectCheck = (spec, at) => {
  const context = objectAt(spec, 'securityContext');
  for (const [index, sysctl] of objectsAt(context, 'sysctls').entries()) {
    const name = textAt(sysctl, 'name');
    const place = at.field('securityContext.sysctls').index(index).field('name');
    if (spec['hostNetwork'] === true && sharedNetworkSysctl.test(name)) {
      place.invalid(name, "may not be specified when 'hostNetwork' is true");
    } else if (spec['hostIPC'] === true && sharedIpcSysctl.test(name)) {
      place.invalid(name, "may not be specified when 'hostIPC' is true");
    }
  }
  if (spec['shareProcessNamespace'] === true && spec['hostPID'] === true) {
    const detail = 'ShareProcessNamespace and HostPID cannot both be enabled';
    at.field('securityContext.shareProcessNamespace').invalid(true, detail);
  }
  if (spec['hostUsers'] !== false) return;
  for (const [name, shown] of [
    ['hostPID', 'HostPID'],
    ['hostIPC', 'HostIPC'],
  ] as const) {
    if (spec[name] === true) at.field(shown).forbidden('when `pod.Spec.HostUsers` is false');
  }
  if (spec['hostNetwork'] === true) at.field('hostNetwork').forbidden('when `pod.Spec.HostUsers` is false');
};

/** Forbidden fields by location, and the message. */
interface ForbiddenFields {
  readonly pod: readonly string[];
  readonly podContext: readonly string[];
  readonly containerContext: readonly string[];
  readonly detail: string;
}

/** The fields that are forbidden for each operating system. */
const forbiddenFields: Readonly<Record<string, ForbiddenFields>> = {
  linux: {
    pod: [],
    podContext: ['windowsOptions'],
    containerContext: ['windowsOptions'],
    detail: 'windows options cannot be set for a linux pod',
  },
  windows: {
    pod: ['hostUsers', 'hostPID', 'hostIPC', 'shareProcessNamespace'],
    podContext: [
      'appArmorProfile',
      'seLinuxOptions',
      'seccompProfile',
      'fsGroup',
      'fsGroupChangePolicy',
      'sysctls',
      'runAsUser',
      'runAsGroup',
      'supplementalGroups',
      'supplementalGroupsPolicy',
      'seLinuxChangePolicy',
    ],
    containerContext: [
      'appArmorProfile',
      'seLinuxOptions',
      'seccompProfile',
      'capabilities',
      'readOnlyRootFilesystem',
      'privileged',
      'allowPrivilegeEscalation',
      'procMount',
      'runAsUser',
      'runAsGroup',
    ],
    detail: 'cannot be set for a windows pod',
  },
};

/** `spec.os` forbids the fields of the other operating system. */
export const operatingSystem: ObjectCheck = (spec, at) => {
  if (spec['os'] === undefined) return;
  const system = textAt(objectAt(spec, 'os'), 'name');
  const forbidden = Object.hasOwn(forbiddenFields, system) ? forbiddenFields[system] : undefined;
  if (system === '') at.field('os.name').required('cannot be empty');
  else if (forbidden === undefined) at.field('os').notSupported(system, Object.keys(forbiddenFields));
  else {
    const forbid = (object: JsonObject, names: readonly string[], place: Place): void => {
      for (const name of names) if (object[name] !== undefined) place.field(name).forbidden(forbidden.detail);
    };
    forbid(spec, forbidden.pod, at);
    forbid(objectAt(spec, 'securityContext'), forbidden.podContext, at.field('securityContext'));
    for (const { list, index, container } of containersOf(spec)) {
      const place = at.field(list).index(index).field('securityContext');
      forbid(objectAt(container, 'securityContext'), forbidden.containerContext, place);
    }
  }
};
