/** The spec of a persistent volume claim, alone or as a template. */
import type { Report } from '../builder-error.ts';
import type { V1PersistentVolumeClaimSpec } from '../gen/core/v1.ts';
import { checkSelector } from './label-syntax.ts';
import { checkName, subdomain } from './names.ts';
import { checkQuantity } from './resources.ts';

/** Reports what the API rejects in a claim. */
export function checkClaim(spec: V1PersistentVolumeClaimSpec | undefined, path: string, report: Report): void {
  const storage = spec?.resources?.requests?.storage;
  if (storage === undefined) report('MISSING_CALL', `${path}.resources.requests.storage`, 'call .storage()');
  else checkStorage(storage, `${path}.resources.requests.storage`, report);
  checkAccessModes(spec?.accessModes, `${path}.accessModes`, report);
  if (spec?.storageClassName) checkName(spec.storageClassName, subdomain, `${path}.storageClassName`, report);
  checkSelector(spec?.selector, `${path}.selector`, report);
  const { kind, name }: { readonly kind?: string; readonly name?: string } = spec?.dataSource ?? {};
  if ((name && kind === undefined) || (kind && name === undefined))
    report('REQUIRED', `${path}.dataSource`, 'a data source needs a kind and a name, or the volume stays empty');
}

/** Reports a size of zero. */
export function checkStorage(size: string, path: string, report: Report): void {
  if (checkQuantity(size, path, report)?.amount === 0n) report('QUANTITY', path, `${size} must be above zero`);
}

/** Reports modes that are missing or exclude each other. */
export function checkAccessModes(modes: readonly string[] = [], path: string, report: Report): void {
  if (modes.length === 0) report('MISSING_CALL', path, 'call .accessMode()');
  if (new Set(modes).size > 1 && modes.includes('ReadWriteOncePod')) {
    report('RANGE', path, 'ReadWriteOncePod cannot be combined with other modes');
  }
}
