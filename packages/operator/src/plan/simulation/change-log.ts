/** The history of each object that changes during a plan: its first and last state, and what happened in between. */
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import { sameJson } from '@k8sop/builders/syntax';
import type { KubeObject } from '@k8sop/runtime';
import { objectId } from '../identity.ts';
import type { SentWrite } from './observed-access.ts';

export interface ObjectHistory {
  /** Undefined if the plan created the object. */
  readonly before: KubeObject | undefined;
  /** The last state, also of a deleted object. */
  last: KubeObject;
  exists: boolean;
  /** How often the pod template changed. */
  templateChanges: number;
  /** The fewest replicas that the object had after any change. */
  fewestReplicas: number;
}

export interface WrittenObject {
  /** Such as `webapps` and `webapps/status`. */
  readonly resources: Set<string>;
  /** The first write came from a reconcile that the plan cannot predict. */
  readonly isUncertain: boolean;
}

export class ChangeLog {
  readonly histories: Map<string, ObjectHistory> = new Map();
  /** The objects for which the operator sent a write. Other objects change only by garbage collection and simulated rollouts. */
  readonly written: Map<string, WrittenObject> = new Map();
  commits = 0;

  commit(before: KubeObject | undefined, after: KubeObject | undefined): void {
    const last = after ?? before;
    if (last === undefined || last.kind === 'Event') return;
    this.commits++;
    const history = this.histories.get(objectId(last)) ?? {
      before,
      last,
      exists: true,
      templateChanges: 0,
      fewestReplicas: Number.POSITIVE_INFINITY,
    };
    this.histories.set(objectId(last), history);
    history.last = last;
    history.exists = after !== undefined;
    if (before === undefined || after === undefined) return;
    const [from, to] = [before, after].map((object) => (object as Partial<V1Deployment>).spec);
    if (!sameJson(from?.template, to?.template)) history.templateChanges++;
    history.fewestReplicas = Math.min(history.fewestReplicas, to?.replicas ?? Number.POSITIVE_INFINITY);
  }

  write({ kind, key, subresource }: SentWrite, isUncertain: boolean): void {
    const id = objectId({ apiVersion: kind.apiVersion, kind: kind.kind, metadata: key });
    const written = this.written.get(id) ?? { resources: new Set(), isUncertain };
    this.written.set(id, written);
    written.resources.add(subresource === undefined ? kind.plural : `${kind.plural}/${subresource}`);
  }
}
