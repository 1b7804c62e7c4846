/** The children of the model: their manifests, the values that it compares, and what each policy of the mutator does to them. Pure. */
import { ConfigMap, PodTemplate } from '@k8sop/builders/kinds';
import { type AnyKind, customResource, type KubeObject } from '@k8sop/operator';
import { Type } from 'typebox';
import { valueAt } from '../../../../packages/runtime/src/object/json-pointer.ts';
import type { JsonObject } from '../../../../packages/runtime/src/object/kube-object.ts';

export const group = 'mutators.writes.example.com';
export const Tenant = customResource({ group, version: 'v1', kind: 'Tenant', spec: Type.Object({}) });
export const Knob = customResource({
  group,
  version: 'v1',
  kind: 'Knob',
  spec: Type.Object({ size: Type.Integer(), enabled: Type.Optional(Type.Boolean()) }),
});

/** Few values, so that objects share them. */
export interface Values {
  readonly size: number;
  readonly flag?: boolean | null | undefined;
}

/** `cap1` and `cap2` limit the size, and `strip` removes the flag. */
export type Policy = 'none' | 'cap1' | 'cap2' | 'strip';

interface Child {
  readonly kind: AnyKind;
  readonly sizeAt: string;
  readonly flagAt: string;
  content(values: Values): object;
}

/** No controller writes these kinds, so the mutator sees only the operator's writes. */
export const children = {
  PodTemplate: {
    kind: PodTemplate,
    sizeAt: '/template/spec/terminationGracePeriodSeconds',
    flagAt: '/template/spec/automountServiceAccountToken',
    content: ({ size, flag }) => ({
      template: {
        spec: {
          terminationGracePeriodSeconds: size,
          automountServiceAccountToken: flag,
          hostNetwork: false, // the API server omits it
          containers: [
            {
              name: 'app',
              image: 'app:1',
              env: [{ name: 'POD', valueFrom: { fieldRef: { fieldPath: 'metadata.name' } } }],
            },
          ],
        },
      },
    }),
  },
  /** Cached without its data. */
  ConfigMap: {
    kind: ConfigMap,
    sizeAt: '/data/size',
    flagAt: '/data/flag',
    content: ({ size, flag }) => ({ data: { size: `${size}`, ...(typeof flag === 'boolean' && { flag: `${flag}` }) } }),
  },
  Knob: {
    kind: Knob,
    sizeAt: '/spec/size',
    flagAt: '/spec/enabled',
    content: ({ size, flag }) => ({ spec: { size, enabled: flag ?? undefined } }),
  },
} satisfies Record<string, Child>;

export type ChildKind = keyof typeof children;

export function manifestOf(kind: ChildKind, name: string, values: Values): KubeObject {
  return { apiVersion: children[kind].kind.apiVersion, kind, metadata: { name }, ...children[kind].content(values) };
}

/** The size and the flag of a child, as JSON. An absent flag is `null`. */
export function valuesOf(object: { readonly kind: string }): string {
  const { sizeAt, flagAt } = children[object.kind as ChildKind];
  return JSON.stringify([read(object, sizeAt), read(object, flagAt)]);
}

/** The JSON patch of the mutator. */
export function mutations(policy: Policy, object: KubeObject): readonly object[] {
  if (policy === 'none' || !(object.kind in children)) return [];
  const { sizeAt, flagAt } = children[object.kind as ChildKind];
  if (policy === 'strip') return read(object, flagAt) === undefined ? [] : [{ op: 'remove', path: flagAt }];
  const size = read(object, sizeAt);
  const capped = Math.min(Number(size), policy === 'cap1' ? 1 : 2);
  return [{ op: 'replace', path: sizeAt, value: typeof size === 'string' ? `${capped}` : capped }];
}

function read(object: object, pointer: string): unknown {
  return valueAt(object as JsonObject, pointer.split('/').slice(1));
}
