/**
 * Whether a child does what it was last told. For Deployments, StatefulSets and DaemonSets that is the end of their rollout, as
 * `kubectl rollout status` judges it; for any other kind its own condition `Ready`.
 */
import { asJson, type JsonObject, type JsonValue, type KubeObject } from '../../object/kube-object.ts';

export interface Readiness {
  readonly ready: boolean;
  readonly reason: string;
  readonly message: string;
}

/** Pods by what they do. */
interface Progress {
  readonly wanted: number;
  /** How many have to run the newest template. */
  readonly toUpdate: number;
  readonly updated: number;
  readonly available: number;
  /** Old ones and surplus ones included. */
  readonly all: number;
}

export function readinessOf(child: KubeObject): Readiness {
  const { spec, status } = asJson(child) as { readonly spec?: JsonObject; readonly status?: JsonObject };
  const name = `${child.kind} ${child.metadata.name}`;
  const progress = progressOf(child, Object(spec) as JsonObject, Object(status) as JsonObject);
  const conditions = (Array.isArray(status?.['conditions']) ? status['conditions'] : []) as readonly JsonObject[];
  const conditionOf = (type: string): JsonObject | undefined => conditions.find((each) => each['type'] === type);
  if (progress === undefined) {
    const own = conditionOf('Ready');
    if (own === undefined)
      return { ready: false, reason: 'Pending', message: `${name} does not say yet that it is ready` };
    const { status: state, reason, message } = own;
    return {
      ready: state === 'True',
      reason: text(reason) || 'Ready',
      message: `${name}: ${text(message) || text(state)}`,
    };
  }
  const stuck = conditionOf('Progressing');
  const waiting = (message: string): Readiness => ({
    ready: false,
    reason: 'RollingOut',
    message: `${name} ${message}`,
  });
  const { wanted, toUpdate, updated, available, all } = progress;
  if ((child.metadata.generation ?? 0) > count(status, 'observedGeneration'))
    return waiting('has not begun its change');
  if (stuck?.['status'] === 'False') {
    return { ready: false, reason: text(stuck['reason']), message: `${name}: ${text(stuck['message'])}` };
  }
  if (updated < toUpdate) return waiting(`has ${updated} of ${toUpdate} pods up to date`);
  if (available < wanted) return waiting(`has ${available} of ${wanted} pods available`);
  if (all > wanted) return waiting(`still has ${all} pods instead of ${wanted}`);
  return { ready: true, reason: 'RolledOut', message: `${name} has ${wanted} of ${wanted} pods available` };
}

/** Undefined for kinds without a rollout. */
function progressOf({ apiVersion, kind }: KubeObject, spec: JsonObject, status: JsonObject): Progress | undefined {
  const strategy = Object(spec['updateStrategy']) as JsonObject;
  const isByHand = strategy['type'] === 'OnDelete';
  const replicas = typeof spec['replicas'] === 'number' ? spec['replicas'] : 1;
  const pods = {
    wanted: replicas,
    updated: count(status, 'updatedReplicas'),
    available: count(status, 'availableReplicas'),
    all: count(status, 'replicas'),
  };
  switch (apiVersion === 'apps/v1' ? kind : '') {
    case 'Deployment':
      return { ...pods, toUpdate: replicas };
    case 'StatefulSet': {
      const kept = isByHand ? replicas : count(Object(strategy['rollingUpdate']) as JsonObject, 'partition');
      return { ...pods, toUpdate: Math.max(0, replicas - kept) };
    }
    case 'DaemonSet': {
      const wanted = count(status, 'desiredNumberScheduled');
      return {
        wanted,
        toUpdate: isByHand ? 0 : wanted,
        updated: count(status, 'updatedNumberScheduled'),
        available: count(status, 'numberAvailable'),
        all: wanted,
      };
    }
    default:
      return undefined;
  }
}

function count(holder: JsonObject | undefined, name: string): number {
  const value = holder?.[name];
  return typeof value === 'number' ? value : 0;
}

function text(value: JsonValue | undefined): string {
  return typeof value === 'string' ? value : '';
}
