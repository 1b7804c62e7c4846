/** Environment variables: names, and the sources of values. */
import type { Report } from '../builder-error.ts';
import type { V1Container, V1EnvVar, V1ObjectFieldSelector, V1ResourceFieldSelector } from '../gen/core/v1.ts';
import { canonicalQuantity } from '../values/quantity-value.ts';
import { checkConfigKey } from './config-data.ts';
import { checkDuplicates } from './duplicates.ts';
import { join } from './join.ts';
import { keyProblem } from './label-syntax.ts';
import { checkName, subdomain } from './names.ts';
import { checkOneOf } from './one-of.ts';
import { checkQuantity } from './resources.ts';

const sources = ['fieldRef', 'resourceFieldRef', 'configMapKeyRef', 'secretKeyRef', 'fileKeyRef'];

const podFields = [
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
  'spec.nodeName',
  'spec.serviceAccountName',
  'status.hostIP',
  'status.hostIPs',
  'status.podIP',
  'status.podIPs',
];

/** Fields of a pod that a file of the downward API can expose. */
export const fileFields: readonly string[] = [
  'metadata.annotations',
  'metadata.labels',
  'metadata.name',
  'metadata.namespace',
  'metadata.uid',
];

/** Reports what the API rejects in the variables of a container. */
export function checkEnvironment({ env, envFrom = [] }: V1Container, path: string, report: Report): void {
  const at = join(path, 'env');
  checkDuplicates(env, (variable) => variable.name, 'variable', at, report);
  for (const [index, variable] of (env ?? []).entries()) checkVariable(variable, `${at}[${index}]`, report);
  for (const [index, { configMapRef, secretRef }] of envFrom.entries()) {
    const from = join(path, `envFrom[${index}]`);
    if (configMapRef) checkName(configMapRef.name, subdomain, `${from}.configMapRef.name`, report);
    if (secretRef) checkName(secretRef.name, subdomain, `${from}.secretRef.name`, report);
  }
}

function checkVariable({ name, value, valueFrom }: V1EnvVar, path: string, report: Report): void {
  if (!/^(?:(?!=)[ -~])+$/.test(name ?? '')) {
    report('NAME', `${path}.name`, `${JSON.stringify(name)} must be printable, not empty and without '='`);
  }
  if (valueFrom === undefined) return;
  const at = `${path}.valueFrom`;
  if (value) report('CONFLICT', path, 'value and valueFrom exclude each other');
  checkOneOf(valueFrom, sources, at, report);
  const { fieldRef, resourceFieldRef, configMapKeyRef, secretKeyRef } = valueFrom;
  if (fieldRef) checkFieldRef(fieldRef, podFields, `${at}.fieldRef`, report);
  if (resourceFieldRef) checkResourceRef(resourceFieldRef, `${at}.resourceFieldRef`, report);
  for (const [field, reference] of Object.entries({ configMapKeyRef, secretKeyRef })) {
    if (reference === undefined) continue;
    checkName(reference.name, subdomain, `${at}.${field}.name`, report);
    checkConfigKey(reference.key, `${at}.${field}.key`, report);
  }
}

/** Reports a field that pods do not offer in this place. */
export function checkFieldRef(
  { fieldPath, apiVersion = 'v1' }: V1ObjectFieldSelector,
  known: readonly string[],
  path: string,
  report: Report,
): void {
  if (apiVersion !== 'v1') report('VALUE', `${path}.apiVersion`, `"${apiVersion}" must be v1`);
  const [, map, key] = /^metadata\.(labels|annotations)\['([^']+)'\]$/.exec(fieldPath ?? '') ?? [];
  const problem = key === undefined ? undefined : keyProblem(map === 'labels' ? key : key.toLowerCase());
  if (problem !== undefined) report('LABEL', `${path}.fieldPath`, problem);
  if (key !== undefined || known.includes(fieldPath)) return;
  report('VALUE', `${path}.fieldPath`, `"${fieldPath}" is not one of ${known.join(', ')}, metadata.labels['KEY']`);
}

/** Reports a resource that containers do not have, and a divisor that does not fit it. */
export function checkResourceRef({ resource, divisor }: V1ResourceFieldSelector, path: string, report: Report): void {
  const [, kind] = /^(?:limits|requests)\.(cpu|memory|ephemeral-storage|hugepages-\w+)$/.exec(resource ?? '') ?? [];
  if (kind === undefined) {
    report(
      'VALUE',
      `${path}.resource`,
      `"${resource}" is not one of limits.cpu, limits.memory, requests.cpu or another of these`,
    );
  }
  if (divisor === undefined || !checkQuantity(divisor, `${path}.divisor`, report)) return;
  const fits =
    kind === 'cpu' ? ['1m', '1'] : ['1', '1k', '1M', '1G', '1T', '1P', '1E', '1Ki', '1Mi', '1Gi', '1Ti', '1Pi', '1Ei'];
  const text = canonicalQuantity(String(divisor)) ?? '';
  if (text !== '0' && !fits.includes(text))
    report('VALUE', `${path}.divisor`, `${divisor} is not one of ${fits.join(', ')}`);
}
