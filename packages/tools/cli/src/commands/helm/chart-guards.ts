/** The part of a chart's template that makes Helm fail before it changes anything, for example if two pods would reconcile concurrently. */
import type { KubeObject } from '@k8sop/builders';
import type { V1Deployment } from '@k8sop/builders/k8s/apps/v1';
import { lockOf } from '@k8sop/operator/internal/plan';
import { isElectionRole, type Role, type Workload } from '../workload.ts';

export function chartGuards(objects: readonly KubeObject[], workload: Workload): string {
  const { name } = workload.metadata;
  // The default Lease comes with one pod and `Recreate`.
  const isSingle = workload.spec.template.spec.containers[0].env?.some((variable) => variable.name === 'K8SOP_LEASE');
  const election = isSingle ? undefined : objects.find((object): object is Role => isElectionRole(object, workload));
  const hasWebhooks = objects.some(({ kind, metadata }) => kind === 'Service' && metadata.name === `${name}-webhooks`);
  return [
    election === undefined && !hasWebhooks ? singleReplica : '', // webhooks imply an election, unless nothing reconciles
    fixedPorts,
    hasWebhooks ? webhookGuards : '',
    sameElection(workload, election),
  ].join('');
}

/** For an operator whose leader election names its namespace. */
export function namespaceGuard(namespace: string): string {
  return `{{- if ne .Release.Namespace "${namespace}" }}
{{- fail "the operator's leader election is in the namespace ${namespace}; pass --namespace ${namespace}" }}
{{- end }}
`;
}

const webhookGuards = `{{- if .Values.shard }}{{ fail "shard cannot be set: an operator with webhooks is installed once per cluster" }}{{ end }}
{{- if or (lt $port 1) (has (toString $port) $otherPorts) (and $hostNetwork (or (eq $port 10250) (lt $port 1024))) }}
{{- fail (printf "webhookPort %v is in use or reserved; use another, such as 9443" $port) }}
{{- end }}
`;

const singleReplica = `{{- if gt (int .Values.replicas) 1 }}
{{- fail (printf "replicas %v need .withLeaderElection(…), which adds standbys and rolling updates; call it, or use 1 replica" .Values.replicas) }}
{{- end }}
`;

const fixedPorts = `{{- range list "K8SOP_PROBE_PORT" "K8SOP_RAFT_PORT" }}
{{- if has . $ownNames }}{{ fail (printf "env %s cannot be set; set the port in the operator's code instead" .) }}{{ end }}
{{- end }}
`;

/**
 * Helm creates the new workload before it deletes the old one, and a rolling update mixes old and new pods. Either is safe only
 * within one leader election. The installed election is known by its Role, which names the Lease or the membership ConfigMap. In a
 * parent chart the release has other operators too, so only a workload of the same name counts there.
 */
function sameElection(workload: KubeObject, election: Role | undefined): string {
  const { kind } = workload;
  const { name } = workload.metadata;
  const lock = lockOf(election);
  const installedRules = `(lookup "rbac.authorization.k8s.io/v1" "Role" $.Release.Namespace "${election?.metadata.name}").rules`;
  // Without a chosen election the strategy is `Recreate`, which stops the old pods first.
  const isSafe = election === undefined ? 'true' : `(contains (quote "${lock}") (toJson ${installedRules}))`;
  const isRolling = (workload as V1Deployment).spec?.strategy?.type === 'RollingUpdate';
  return `{{- range $kind := list "Deployment" "StatefulSet" }}
{{- range (lookup "apps/v1" $kind $.Release.Namespace "").items }}
{{- $hasName := eq .metadata.name "${name}" }}
{{- $isOperator := and (eq (first .spec.template.spec.containers).name "operator") (eq (default "" .spec.template.spec.serviceAccountName) .metadata.name) }}
{{- $inRelease := eq (get (default dict .metadata.annotations) "meta.helm.sh/release-name") $.Release.Name }}
{{- if and $inRelease $isOperator (or $hasName (not (contains "/charts/" $.Template.BasePath))) }}
{{- $isElected := true }}
${isRolling && lock !== undefined ? provenElection(lock) : ''}{{- if not (and $hasName (eq $kind "${kind}") $isElected ${isSafe}) }}
{{- fail (printf "%s %s uses another leader election or name, and would reconcile beside the new pods; delete it first: kubectl delete %s %s --namespace %s --cascade=foreground" $kind .metadata.name (lower $kind) .metadata.name $.Release.Namespace) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
`;
}

/**
 * An installed `Recreate` may have no election, because `kubectl rollout undo` leaves the Role of a later release behind. `K8SOP_LEASE`
 * proves one, and so does a pod that holds the Lease, which a shard may name after itself.
 */
function provenElection(lock: string): string {
  return `{{- if eq (dig "spec" "strategy" "type" "" .) "Recreate" }}
{{- $isElected = false }}
{{- range (first .spec.template.spec.containers).env }}
{{- if and (eq .name "K8SOP_LEASE") .value }}{{ $isElected = true }}{{ end }}
{{- end }}
{{- range $lease := ternary list (compact (list "${lock}" $.Values.shard)) $isElected }}
{{- $holder := dig "spec" "holderIdentity" "" (lookup "coordination.k8s.io/v1" "Lease" $.Release.Namespace $lease) }}
{{- with first (splitList "_" (default "" $holder)) }}
{{- if lookup "v1" "Pod" $.Release.Namespace . }}{{ $isElected = true }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
`;
}
