/** Turns what validators return into the response of their webhook. */
import { type KubeObject, RuntimeError } from '@k8sop/runtime';
import type { RequestFinding } from './admission-handlers.ts';
import { allowed, oneLine, type Verdict } from './admission-review.ts';
import { memberOf } from '../json-object.ts';

/** `results` has the return value of each validator. @throws RuntimeError `WEBHOOK_FAILED` for a value that is not a finding. */
export function verdictOf(results: readonly unknown[], { apiVersion, kind, metadata }: KubeObject): Verdict {
  const findings = results.flat().filter(Boolean).flatMap(checkFinding);
  const warnings = findings.flatMap((finding) => ('warning' in finding ? [oneLine(finding.warning)] : []));
  const errors = findings.filter((finding) => 'message' in finding);
  if (errors.length === 0) return warnings.length === 0 ? allowed : { ...allowed, warnings };
  const message = errors.map((error) => [error.field, error.message].filter(Boolean).join(': ')).join('; ');
  // Of an Invalid status, kubectl prints only the causes.
  if (errors.some(({ field }) => field === undefined)) {
    return { allowed: false, warnings, status: { code: 403, reason: 'Forbidden', message } };
  }
  const causes = errors.map((error) => ({ reason: 'FieldValueInvalid', ...error }));
  const details = { group: apiVersion.split('/').at(-2), kind, name: metadata.name, causes };
  return { allowed: false, warnings, status: { code: 422, reason: 'Invalid', message, details } };
}

/** A value with a `message` and a `warning` is both. */
function checkFinding(finding: unknown): readonly RequestFinding[] {
  const [field, message, warning] = ['field', 'message', 'warning'].map((name) => memberOf(finding, name));
  const warnings = typeof warning === 'string' ? [{ warning }] : [];
  if (typeof message === 'string') return [typeof field === 'string' ? { field, message } : { message }, ...warnings];
  if (warnings.length > 0) return warnings;
  const fix = 'return { field, message }, { message }, { warning }, a list of them, or nothing';
  throw new RuntimeError('WEBHOOK_FAILED', `.validate() returned ${JSON.stringify(finding)}; ${fix}`);
}
