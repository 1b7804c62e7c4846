/** Part of the bench `namespaces`: the kind that its two processes share. */
import { customResource, Type } from '@k8sop/operator';

export type Form = 'loop' | 'applyAll';

/** The operator's message after each reconcile. */
export interface Reconciled {
  readonly value: string;
}

const spec = Type.Object({ form: Type.String(), namespaces: Type.Integer(), value: Type.String() });
export const Mirror = customResource({ group: 'example.com', version: 'v1', kind: 'Mirror', scope: 'Cluster', spec });
