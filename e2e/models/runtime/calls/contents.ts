/** What a call passes, to `ctx` and to a plain request alike. Pure. */
import { ConfigMap, NetworkPolicy, Secret } from '@k8sop/builders/kinds';
import type { AnyKind, KubeObject } from '@k8sop/runtime';
import { type Apply, keys as allKeys, type KindName, type SetStatus, type StatusField } from './history.ts';

export const childKinds: Readonly<Record<KindName, AnyKind>> = { ConfigMap, Secret, NetworkPolicy };

export function manifestFor({
  kind,
  name,
  keys,
  value,
  isInvalid,
}: Omit<Apply, 'member' | 'saysKeepFalse'>): KubeObject {
  const metadata = { name, labels: { team: isInvalid ? 'R&D' : value } };
  return { apiVersion: childKinds[kind].apiVersion, kind, metadata, ...bodyOf(kind, keys, value) };
}

function bodyOf(kind: KindName, keys: readonly string[], value: string): object {
  if (kind === 'NetworkPolicy') {
    const egress = allKeys.flatMap((key, at) => (keys.includes(key) ? [{ ports: [{ port: 80 + at }] }] : []));
    return { spec: { podSelector: {}, ...(egress.length > 0 && { egress }) } };
  }
  const entries = keys.map((key) => [key, kind === 'Secret' ? btoa(value) : value]);
  return entries.length > 0 ? { data: Object.fromEntries(entries) } : {};
}

/** `before`: the status when the reconcile began. */
export function statusFor({ fields, spreads }: SetStatus, before: object): object {
  const typed = (name: StatusField, value: string): unknown => ({ value, tags: [value], entries: { x: value } })[name];
  const given = Object.entries(fields).map(([name, value]) => [
    name,
    value === null ? undefined : typed(name as StatusField, value),
  ]);
  return { ...(spreads && before), ...Object.fromEntries(given) };
}
