/**
 * The fields of the operator's workload that follow from its code, so that no setting is lost when a release removes them.
 *
 * An earlier release wrote these fields, for a part that the new one lacks. So no `Contribution` of the new release can name them, and the
 * lists keep each name that any release has used.
 */
import type { Workload } from '../../workload.ts';

const ofWebhooksOrLease = /\.env\[K8SOP_(WEBHOOK_NAME|LEASE)\]$/;
const ofListeners = /\[operator\]\.(ports|\w+Probe)/;
const ofReplicas = /\.topologySpreadConstraints/;
const raftVariable = /\.env\[(K8SOP_RAFT_(DATA|TLS)_\w+|UV_THREADPOOL_SIZE)\]$/;
/** The security context makes the volumes writable. */
const raftVolume = /\.volume(s|Mounts)\[(tls|data)\]|\.securityContext/;
const secretMount = /\.volumes\[tls\]\.secret$|\.volumeMounts\[tls\]\.readOnly$/;

/** Raft's names count only if the release drops Raft. Otherwise they are the user's. */
export function isDerived(path: string, dropsRaft: boolean): boolean {
  const fields = [ofWebhooksOrLease, ofListeners, ofReplicas, ...(dropsRaft ? [raftVariable, raftVolume] : [])];
  return fields.some((field) => field.test(path));
}

/** Whether the field mounts Raft's Secret, which the replicas of `next` copy instead, because they manage their certificates. */
export function isReplacedMount(path: string, installed: Workload, next: Workload): boolean {
  const mounted = installed.spec.template.spec.volumes?.find(({ name }) => name === 'tls')?.secret?.secretName;
  const { env = [] } = next.spec.template.spec.containers[0];
  return secretMount.test(path) && env.some(({ name, value }) => name === 'K8SOP_RAFT_TLS_SECRET' && value === mounted);
}
