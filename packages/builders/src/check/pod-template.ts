/** A pod template: containers, volumes, and what refers to what. */
import type { Report } from '../builder-error.ts';
import type { V1Container, V1PodSpec, V1PodTemplateSpec, V1Volume } from '../gen/core/v1.ts';
import { isAddress } from './cidr.ts';
import { checkContainer } from './container.ts';
import { checkContainerInPod } from './container-in-pod.ts';
import { checkDuplicates } from './duplicates.ts';
import { join } from './join.ts';
import { checkAnnotations, checkLabels } from './label-syntax.ts';
import { checkName, dnsLabel, subdomain } from './names.ts';
import { checkWhole } from './numbers.ts';
import { checkScheduling } from './scheduling.ts';
import { checkPodSecurityContext } from './security-context.ts';
import { checkVolume } from './volume.ts';

/** Where the template is, and the volumes that claim templates add to it. */
export interface PodTemplatePlace {
  readonly path: string;
  readonly claims: readonly string[];
}

/** Reports what the API rejects in the pods of any kind. */
export function checkPodTemplate(
  template: V1PodTemplateSpec,
  { path, claims }: PodTemplatePlace,
  report: Report,
): void {
  const spec = template.spec;
  const at = join(path, 'spec');
  if (path !== '') {
    checkLabels(template.metadata?.labels, join(path, 'metadata.labels'), report);
    checkAnnotations(template.metadata?.annotations, join(path, 'metadata.annotations'), report);
  }
  if ((spec?.containers ?? []).length === 0) report('MISSING_CALL', `${at}.containers`, 'call .container()');
  checkVolumes(spec?.volumes ?? [], `${at}.volumes`, report);
  const volumes = new Set([...(spec?.volumes ?? []).map((volume) => volume.name), ...claims]);
  const seen = new Set<string>();
  for (const list of ['initContainers', 'containers'] as const) {
    for (const [index, container] of (spec?.[list] ?? []).entries()) {
      const place = `${at}.${list}[${index}]`;
      checkContainer(container, place, report);
      checkContainerInPod(container, list, spec ?? {}, place, report);
      checkMounts(container, place, volumes, report);
      if (seen.has(container.name)) report('DUPLICATE', place, `container name "${container.name}" is already used`);
      seen.add(container.name);
    }
  }
  checkPodSettings(template, at, report);
}

function checkVolumes(volumes: readonly V1Volume[], path: string, report: Report): void {
  for (const [index, volume] of volumes.entries()) checkVolume(volume, `${path}[${index}]`, report);
  checkDuplicates(volumes, (volume) => volume.name, 'volume name', path, report);
}

function checkMounts(container: V1Container, path: string, volumes: ReadonlySet<string>, report: Report): void {
  for (const field of ['volumeMounts', 'volumeDevices'] as const) {
    for (const [index, mount] of (container[field] ?? []).entries()) {
      if (volumes.has(mount.name)) continue;
      report('REFERENCE', `${path}.${field}[${index}].name`, `there is no volume "${mount.name}"; call .volume()`);
    }
  }
}

function checkPodSettings({ spec }: V1PodTemplateSpec, at: string, report: Report): void {
  const { serviceAccountName, priorityClassName, nodeSelector } = spec ?? {};
  if (serviceAccountName !== undefined) checkName(serviceAccountName, subdomain, `${at}.serviceAccountName`, report);
  if (priorityClassName !== undefined) checkName(priorityClassName, subdomain, `${at}.priorityClassName`, report);
  checkLabels(nodeSelector, `${at}.nodeSelector`, report);
  checkHostNames(spec ?? {}, at, report);
  if (spec?.dnsPolicy === 'None' && !spec.dnsConfig?.nameservers?.length)
    report('REQUIRED', `${at}.dnsConfig.nameservers`, 'the DNS policy None needs at least one nameserver');
  checkScheduling(spec ?? {}, at, report);
  if (spec?.securityContext) checkPodSecurityContext(spec.securityContext, `${at}.securityContext`, report);
  checkWhole(spec?.activeDeadlineSeconds, `${at}.activeDeadlineSeconds`, report, 1);
}

function checkHostNames(
  { hostname, subdomain: domain, hostAliases = [] }: Partial<V1PodSpec>,
  at: string,
  report: Report,
): void {
  if (hostname !== undefined) checkName(hostname, dnsLabel, `${at}.hostname`, report);
  if (domain !== undefined) checkName(domain, dnsLabel, `${at}.subdomain`, report);
  for (const [index, { ip, hostnames = [] }] of hostAliases.entries()) {
    const path = `${at}.hostAliases[${index}]`;
    if (!isAddress(ip ?? '')) report('CIDR', `${path}.ip`, `"${ip}" is not an IP address`);
    for (const [position, name] of hostnames.entries()) {
      checkName(name, subdomain, `${path}.hostnames[${position}]`, report);
    }
  }
}
