import { isObject } from '@k8sop/builders/internal';
import { RuntimeError } from '../../errors.ts';
import { asJson, type KubeObject } from '../../object/kube-object.ts';

/** JSON omits a key whose value is `undefined`, and an apply without that key erases the stored value. */
export function assertKeysHaveValues(manifest: KubeObject): void {
  const { apiVersion, kind, metadata } = manifest;
  if (apiVersion !== 'v1' || (kind !== 'Secret' && kind !== 'ConfigMap')) return;
  for (const field of ['data', 'stringData', 'binaryData']) {
    const entries = asJson(manifest)[field];
    const key = isObject(entries) ? Object.keys(entries).find((name) => entries[name] === undefined) : undefined;
    if (key === undefined) continue;
    const problem = `the key ${JSON.stringify(key)} in ${field} of ${kind} ${metadata?.name} has no value`;
    throw new RuntimeError('OPTION_INVALID', `ctx.apply(): ${problem}; give it one, or omit the key to erase it`);
  }
}
