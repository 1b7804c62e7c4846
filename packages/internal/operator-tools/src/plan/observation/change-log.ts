/** The history of each object that changes during a plan: its first and last state, and what happened in between. */
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import type { V1PodTemplateSpec } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { KubeObject, StatusCause } from '@k8sop/runtime';
import { objectId } from '../identity.ts';
import type { WriteRequest } from '../input/server-dry-run.ts';
import type { SentWrite } from './observed-access.ts';

/** Bounds the memory for an object that changes in a loop. */
const maxStates = 20;

export interface ObjectHistory {
  /** Undefined if the plan created the object. */
  readonly before: KubeObject | undefined;
  /** The last state, also of a deleted object. */
  last: KubeObject;
  exists: boolean;
  /** The first states between those two. */
  readonly between: KubeObject[];
  /** How often the pod template changed. */
  templateChanges: number;
  /** The fewest replicas that the object had after any change. */
  fewestReplicas: number;
}

export interface WrittenObject {
  /** By resource, such as `webapps` and `webapps/status`: the first two writes that differ. Empty lists without a server dry run. */
  readonly requests: Map<string, WriteRequest[]>;
  /** The first write came from a reconcile that the plan cannot predict. */
  readonly isUncertain: boolean;
}

export class ChangeLog {
  readonly histories: Map<string, ObjectHistory> = new Map();
  /** The objects for which the operator sent a write. Other objects change only by garbage collection and simulated rollouts. */
  readonly written: Map<string, WrittenObject> = new Map();
  /** Why the API server last rejected a manifest of each object. */
  readonly rejections: Map<string, readonly StatusCause[]> = new Map();
  commits = 0;
  readonly #keepsRequests: boolean;

  constructor({ keepsRequests }: { readonly keepsRequests: boolean }) {
    this.#keepsRequests = keepsRequests;
  }

  commit(before: KubeObject | undefined, after: KubeObject | undefined): void {
    const last = after ?? before;
    if (last === undefined || last.kind === 'Event') return;
    this.commits++;
    const history = this.histories.get(objectId(last)) ?? {
      before,
      last,
      exists: true,
      between: [],
      templateChanges: 0,
      fewestReplicas: Number.POSITIVE_INFINITY,
    };
    this.histories.set(objectId(last), history);
    history.last = last;
    history.exists = after !== undefined;
    if (before === undefined || after === undefined) return;
    if (before !== history.before && history.between.length < maxStates) history.between.push(before);
    if (!sameJson(podTemplateOf(before), podTemplateOf(after))) history.templateChanges++;
    const replicas = (after as Partial<V1Deployment>).spec?.replicas;
    history.fewestReplicas = Math.min(history.fewestReplicas, replicas ?? Number.POSITIVE_INFINITY);
  }

  write({ kind, key, subresource, request }: SentWrite, isUncertain: boolean): void {
    const id = objectId({ apiVersion: kind.apiVersion, kind: kind.kind, metadata: key });
    const written = this.written.get(id) ?? { requests: new Map<string, WriteRequest[]>(), isUncertain };
    this.written.set(id, written);
    const resource = subresource === undefined ? kind.plural : `${kind.plural}/${subresource}`;
    const requests = written.requests.get(resource) ?? [];
    written.requests.set(resource, requests);
    // Without a history, the write has changed nothing.
    if (!this.#keepsRequests || requests.length === 2 || !this.histories.has(id)) return;
    const sent = request();
    if (!sameJson(sent, requests[0])) requests.push(sent);
  }
}

export function podTemplateOf(workload: KubeObject | undefined): V1PodTemplateSpec | undefined {
  const { template, jobTemplate } = Object(workload).spec ?? {};
  return template ?? jobTemplate?.spec?.template;
}
