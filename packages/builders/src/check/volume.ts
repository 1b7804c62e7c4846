/** Volumes of a pod: one source each, and files that stay inside of them. */
import type { Report } from '../builder-error.ts';
import type {
  V1DownwardAPIVolumeFile,
  V1KeyToPath,
  V1PersistentVolumeSpec,
  V1Volume,
  V1VolumeProjection,
} from '../gen/core/v1.ts';
import { definitionOf } from '../schema/definitions.ts';
import { checkClaim } from './claim.ts';
import { checkFieldRef, checkResourceRef, fileFields } from './environment.ts';
import { checkName, dnsLabel, limited, subdomain } from './names.ts';
import { checkWhole } from './numbers.ts';
import { checkOneOf } from './one-of.ts';
import { checkQuantity } from './resources.ts';

/** A volume source that projects keys or downward API fields as files. */
interface FileSource {
  readonly items?: readonly (V1KeyToPath | V1DownwardAPIVolumeFile)[];
  readonly defaultMode?: number;
}

/** Reports what the API rejects in a volume. */
export function checkVolume(volume: V1Volume, path: string, report: Report): void {
  checkName(volume.name, dnsLabel, `${path}.name`, report);
  const sources = [...(definitionOf('@core.Volume')?.fields.keys() ?? [])].filter((field) => field !== 'name');
  checkOneOf(volume, sources, path, report, 'at most one');
  const { configMap, secret, downwardAPI, projected, emptyDir, ephemeral } = volume;
  if (configMap) checkFiles(configMap, `${path}.configMap`, report);
  if (configMap && !configMap.name) report('REQUIRED', `${path}.configMap.name`, 'name a ConfigMap');
  if (secret) checkFiles(secret, `${path}.secret`, report);
  if (secret && !secret.secretName) report('REQUIRED', `${path}.secret.secretName`, 'name a Secret');
  if (downwardAPI) checkFiles(downwardAPI, `${path}.downwardAPI`, report);
  if (projected) checkFiles(projected, `${path}.projected`, report);
  for (const [index, source] of (projected?.sources ?? []).entries()) {
    checkProjection(source, `${path}.projected.sources[${index}]`, report);
  }
  if (emptyDir?.sizeLimit !== undefined) checkQuantity(emptyDir.sizeLimit, `${path}.emptyDir.sizeLimit`, report);
  const claim = `${path}.ephemeral.volumeClaimTemplate.spec`;
  if (ephemeral) checkClaim(ephemeral.volumeClaimTemplate?.spec, claim, report);
  checkSharedSources(volume, path, report);
}

/** Sources that pods and persistent volumes share. */
type SharedSources = Pick<V1PersistentVolumeSpec, 'hostPath' | 'local' | 'nfs'> & { csi?: { driver: string } };

/** Reports what the API rejects in them. */
export function checkSharedSources(sources: SharedSources, path: string, report: Report): void {
  const { nfs, hostPath, local, csi } = sources;
  if (nfs && !nfs.path?.startsWith('/')) report('NAME', `${path}.nfs.path`, `"${nfs.path}" must begin with '/'`);
  for (const [field, place] of Object.entries({ hostPath, local })) {
    if (!place?.path?.split('/').includes('..')) continue;
    report('NAME', `${path}.${field}.path`, `"${place.path}" must not contain '..'`);
  }
  if (csi) checkName(csi.driver?.toLowerCase(), limited(subdomain, 63), `${path}.csi.driver`, report);
}

function checkProjection(source: V1VolumeProjection, path: string, report: Report): void {
  checkOneOf(source, [...(definitionOf('@core.VolumeProjection')?.fields.keys() ?? [])], path, report, 'at most one');
  for (const field of ['configMap', 'secret', 'downwardAPI'] as const) {
    const files = source[field];
    if (files) checkFiles(files, `${path}.${field}`, report);
  }
  const { serviceAccountToken: token } = source;
  if (token === undefined) return;
  checkFilePath(token.path, `${path}.serviceAccountToken.path`, report);
  checkWhole(token.expirationSeconds, `${path}.serviceAccountToken.expirationSeconds`, report, 600, 2 ** 32);
}

function checkFiles({ items = [], defaultMode }: FileSource, path: string, report: Report): void {
  checkMode(defaultMode, `${path}.defaultMode`, report);
  for (const [index, item] of items.entries()) {
    const at = `${path}.items[${index}]`;
    checkMode(item.mode, `${at}.mode`, report);
    checkFilePath(item.path, `${at}.path`, report);
    if (!('key' in item)) checkDownwardApiFile(item, at, report);
  }
}

function checkFilePath(file: string | undefined, path: string, report: Report): void {
  if (file?.startsWith('/') || file?.split('/').includes('..') || file === '') {
    report('NAME', path, `"${file}" must be a relative path without '..'`);
  }
}

function checkDownwardApiFile(item: V1DownwardAPIVolumeFile, path: string, report: Report): void {
  checkOneOf(item, ['fieldRef', 'resourceFieldRef'], path, report);
  const { fieldRef, resourceFieldRef } = item;
  if (fieldRef) checkFieldRef(fieldRef, fileFields, `${path}.fieldRef`, report);
  if (resourceFieldRef === undefined) return;
  checkResourceRef(resourceFieldRef, `${path}.resourceFieldRef`, report);
  if (!resourceFieldRef.containerName) {
    report('REQUIRED', `${path}.resourceFieldRef.containerName`, 'containerName is required');
  }
}

function checkMode(mode: number | undefined, path: string, report: Report): void {
  if (mode !== undefined && !(mode >= 0 && mode <= 0o777)) {
    report('RANGE', path, `${mode} must be a file mode from 0 to 511 (octal 0777)`);
  }
}
