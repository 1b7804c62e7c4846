/**
 * Usual mistakes in manifests, builder against server: what a server refuses, the builder refuses before it, and what a server
 * takes, the builder takes. Each row changes one field of a sound object.
 */
import * as builders from '@k8sop/builders';
import type { KubeObject } from '@k8sop/builders';
import { describe, expect, it } from 'vitest';
import { serveTests } from './serve-tests.ts';

const { Container, Deployment, Probe, Resources, Volume } = builders;

const app = new Container('app', 'nginx:1.27')
  .namedPort('http', 8080)
  .env('LOG', 'info')
  .envFromSecret('PASSWORD', 'db', 'password')
  .resources(new Resources().cpu('100m', '1').memory('128Mi', '256Mi'))
  .readinessProbe(Probe.http('/ready', 'http'))
  .volumeMount('config', '/etc/app');
const web = new Deployment('web').container(app).volume(Volume.configMap('config', 'web'));
const job = { completions: 1, backoffLimit: 2 };

const sound: readonly { toJSON(): KubeObject }[] = [
  web,
  new builders.Pod('web').container(app).volume(Volume.configMap('config', 'web')),
  new builders.StatefulSet('web', 'web')
    .container(app.volumeMount('data', '/data'))
    .volume(Volume.configMap('config', 'web'))
    .volumeClaimTemplate(new builders.PersistentVolumeClaim('data', '1Gi')),
  new builders.DaemonSet('web').container(app).volume(Volume.configMap('config', 'web')),
  new builders.Job('web').container(new Container('app', 'busybox:1')).merge({ spec: job }),
  new builders.CronJob('web', '@daily').container(new Container('app', 'busybox:1')),
  new builders.Service('web').port(80, 'http'),
  new builders.Ingress('web').rule(new builders.IngressRule().host('example.com').path('/', 'web', 80)),
  new builders.NetworkPolicy('web').allowIngress(
    new builders.NetworkPolicyIngress().fromIpBlock('10.0.0.0/8').tcpPort(80),
  ),
  new builders.ConfigMap('web').data('a.txt', 'a'),
  new builders.Secret('web').data('password', 'x'),
  new builders.PersistentVolumeClaim('web', '1Gi'),
  new builders.StorageClass('web').provisioner('example.com/disk'),
  new builders.ServiceAccount('web'),
  new builders.Role('web').rule(new builders.PolicyRule().coreApi().resources(['pods']).readOnly()),
  new builders.RoleBinding('web', 'web').serviceAccount('web'),
  new builders.ClusterRoleBinding('web', 'web').serviceAccount('web', 'default'),
  builders.HorizontalPodAutoscaler.for(web).maxReplicas(5).cpu(80),
  builders.PodDisruptionBudget.for(web).maxUnavailable(1),
  new builders.Namespace('web'),
  new builders.PersistentVolume('web', '1Gi').nfs('files', '/web'),
  new builders.ValidatingWebhookConfiguration('web').webhook(
    new builders.Webhook('web.example.com').service('web', 'default').rule(['CREATE'], '', ['pods']),
  ),
  new builders.ValidatingAdmissionPolicy('web').rule(['CREATE'], '', ['pods']).validation('true'),
  new builders.ValidatingAdmissionPolicyBinding('web', 'web'),
  new builders.PriorityClass('web').value(1),
  new builders.IngressClass('web').controller('example.com/ingress'),
];

/**
 * `KIND VERDICT POINTER [JSON]`: the field at the pointer gets the value, or goes. `refused`: by builder and server. `taken`: by both.
 * `cluster`: only a cluster can know. `strict`: a server takes it, yet it cannot be meant.
 */
const rows = `
Deployment refused /metadata/name "Web"
Deployment refused /metadata/name "web_1"
Deployment refused /metadata/name
Deployment taken /metadata/name "web.v2"
Deployment refused /metadata/namespace "Shop"
Deployment refused /metadata/labels/version 1.2
Deployment refused /metadata/labels/version "1.2 beta"
Deployment refused /metadata/labels/a~1b~1c "x"
Deployment taken /metadata/labels/version ""
Deployment refused /metadata/annotations {"replicas":3}
Deployment taken /metadata/annotations {"note":"any text, whatever"}
Deployment taken /metadata/annotations null
Deployment refused /metadata/finalizers ["cleanup"]
Deployment taken /metadata/finalizers ["example.com/cleanup"]
Deployment refused /metadata/ownerReferences [{"name":"a"}]
Deployment refused /spec/replicas "3"
Deployment refused /spec/replicas -1
Deployment refused /spec/replicas 1.5
Deployment taken /spec/replicas 0
Deployment taken /spec/replicas null
Deployment refused /spec/selector
Deployment refused /spec/selector {}
Deployment refused /spec/selector {"matchLabels":{"app":"other"}}
Deployment refused /spec/selector {"matchExpressions":[{"key":"app","operator":"In"}]}
Deployment refused /spec/selector {"matchExpressions":[{"key":"app","operator":"Exists","values":["a"]}]}
Deployment refused /spec/selector {"matchExpressions":[{"key":"app","operator":"exists"}]}
Deployment refused /spec/template/metadata/labels {"tier":"front"}
Deployment refused /spec/template/spec/restartPolicy "Never"
Deployment refused /spec/template/spec/restartPolicy "always"
Deployment refused /spec/template/spec/containers []
Deployment refused /spec/template/spec/containers
Deployment refused /spec/template/spec/activeDeadlineSeconds 10
Deployment cluster /spec/strategy {"type":"Rolling"}
Deployment refused /spec/strategy {"type":"Recreate","rollingUpdate":{"maxSurge":1}}
Deployment refused /spec/strategy {"rollingUpdate":{"maxSurge":0,"maxUnavailable":0}}
Deployment refused /spec/strategy {"rollingUpdate":{"maxSurge":"25"}}
Deployment refused /spec/strategy {"rollingUpdate":{"maxUnavailable":"150%"}}
Deployment taken /spec/strategy {"rollingUpdate":{"maxSurge":"150%"}}
Deployment refused /spec/minReadySeconds 700
Deployment refused /spec/minReadySeconds "10s"
Deployment refused /spec/paused "yes"
Pod refused /spec/containers/0/name "App"
Pod refused /spec/containers/0/name
Pod refused /spec/containers/0/image
Pod cluster /spec/containers/0/image " nginx"
Pod refused /spec/containers/0/imagePullPolicy "ifnotpresent"
Pod refused /spec/containers/0/command "sh -c x"
Pod refused /spec/containers/0/args ["--port",8080]
Pod refused /spec/containers/0/env/0/value true
Pod refused /spec/containers/0/env/0/value 5
Pod refused /spec/containers/0/env/0/name ""
Pod refused /spec/containers/0/env/0/name "A=B"
Pod refused /spec/containers/0/env {"LOG":"info"}
Pod refused /spec/containers/0/env/1/value "x"
Pod refused /spec/containers/0/env/1/valueFrom {}
Pod refused /spec/containers/0/env/1/valueFrom {"secretKeyRef":{"name":"db"}}
Pod refused /spec/containers/0/env/1/valueFrom {"fieldRef":{"fieldPath":"status.podIp"}}
Pod refused /spec/containers/0/env/1/valueFrom {"fieldRef":{"fieldPath":"metadata.labels"}}
Pod taken /spec/containers/0/env/1/valueFrom {"fieldRef":{"fieldPath":"metadata.labels['app']"}}
Pod refused /spec/containers/0/env/1/valueFrom {"resourceFieldRef":{"resource":"limits.gpu"}}
Pod refused /spec/containers/0/ports/0/containerPort 0
Pod refused /spec/containers/0/ports/0/containerPort 70000
Pod refused /spec/containers/0/ports/0/containerPort "80"
Pod refused /spec/containers/0/ports/0/protocol "tcp"
Pod refused /spec/containers/0/ports/0/name "a-very-long-port-name"
Pod refused /spec/containers/0/ports/0/name "HTTP"
Pod taken /spec/containers/0/ports/0/hostPort 0
Pod taken /spec/containers/0/ports/- {"name":"https","containerPort":8080}
Pod refused /spec/containers/0/ports/- {"name":"http","containerPort":8081}
Pod refused /spec/containers/0/resources/requests/cpu "100mi"
Pod refused /spec/containers/0/resources/requests/cpu "2"
Pod refused /spec/containers/0/resources/requests/cpu "-1"
Pod refused /spec/containers/0/resources/requests/memory "128 Mi"
Pod refused /spec/containers/0/resources/requests/memory "128MB"
Pod taken /spec/containers/0/resources/requests/memory 1000000
Pod refused /spec/containers/0/resources/limits/gpu "1"
Pod refused /spec/containers/0/resources/limits/example.com~1gpu "500m"
Pod taken /spec/containers/0/resources/limits/example.com~1gpu "1"
Pod refused /spec/containers/0/readinessProbe {}
Pod refused /spec/containers/0/readinessProbe {"httpGet":{"path":"/"}}
Pod refused /spec/containers/0/readinessProbe {"httpGet":{"port":80,"scheme":"https"}}
Pod refused /spec/containers/0/readinessProbe {"httpGet":{"port":80},"tcpSocket":{"port":80}}
Pod refused /spec/containers/0/readinessProbe {"tcpSocket":{"port":"8080"}}
Pod refused /spec/containers/0/readinessProbe {"exec":{"command":"cat /ok"}}
Pod refused /spec/containers/0/readinessProbe {"exec":{}}
Pod refused /spec/containers/0/readinessProbe/timeoutSeconds -1
Pod taken /spec/containers/0/readinessProbe/timeoutSeconds 0
Pod refused /spec/containers/0/livenessProbe {"tcpSocket":{"port":80},"successThreshold":2}
Pod refused /spec/containers/0/lifecycle {"preStop":{}}
Pod refused /spec/containers/0/lifecycle {"preStop":{"exec":{"command":["a"]},"sleep":{"seconds":1}}}
Pod refused /spec/containers/0/volumeMounts/0/name "missing"
Pod refused /spec/containers/0/volumeMounts/0/mountPath
Pod refused /spec/containers/0/volumeMounts/- {"name":"config","mountPath":"/etc/app"}
Pod refused /spec/containers/0/securityContext {"privileged":"true"}
Pod refused /spec/containers/0/securityContext {"runAsUser":"root"}
Pod refused /spec/containers/0/securityContext {"runAsUser":-1}
Pod refused /spec/containers/0/securityContext {"privileged":true,"allowPrivilegeEscalation":false}
Pod refused /spec/containers/0/securityContext {"seccompProfile":{"type":"runtimeDefault"}}
Pod refused /spec/containers/0/securityContext {"seccompProfile":{"type":"Localhost"}}
Pod refused /spec/containers/- {"name":"app","image":"a:1"}
Pod refused /spec/initContainers [{"name":"app","image":"a:1"}]
Pod refused /spec/volumes/- {"name":"config","emptyDir":{}}
Pod refused /spec/volumes/- {"name":"Data","emptyDir":{}}
Pod refused /spec/volumes/- {"name":"data","emptyDir":{"sizeLimit":"1GB"}}
Pod refused /spec/volumes/- {"name":"data","emptyDir":{},"hostPath":{"path":"/a"}}
Pod taken /spec/volumes/- {"name":"data"}
Pod refused /spec/volumes/- {"name":"data","configMap":{}}
Pod refused /spec/volumes/- {"name":"data","secret":{"name":"db"}}
Pod refused /spec/volumes/- {"name":"data","configMap":{"name":"a","defaultMode":644}}
Pod refused /spec/volumes/- {"name":"data","configMap":{"name":"a","defaultMode":"0644"}}
Pod refused /spec/volumes/- {"name":"data","configMap":{"name":"a","items":[{"key":"a","path":"/a"}]}}
Pod refused /spec/volumes/- {"name":"data","configMap":{"name":"a","items":[{"key":"a","path":"../a"}]}}
Pod refused /spec/volumes/- {"name":"data","hostPath":{"path":"/a","type":"directory"}}
Pod refused /spec/volumes/- {"name":"data","persistentVolumeClaim":{}}
Pod refused /spec/dnsPolicy "clusterFirst"
Pod refused /spec/hostname "web.local"
Pod refused /spec/hostAliases [{"ip":"localhost","hostnames":["a"]}]
Pod refused /spec/nodeSelector {"disk":true}
Pod refused /spec/tolerations [{"key":"a","operator":"equal","value":"b"}]
Pod refused /spec/tolerations [{"operator":"Equal","value":"b"}]
Pod refused /spec/tolerations [{"key":"a","operator":"Exists","value":"b"}]
Pod refused /spec/tolerations [{"key":"a","effect":"NoSchedule","tolerationSeconds":5}]
Pod taken /spec/tolerations [{"operator":"Exists"}]
Pod refused /spec/topologySpreadConstraints [{"topologyKey":"zone","whenUnsatisfiable":"DoNotSchedule"}]
Pod refused /spec/topologySpreadConstraints [{"topologyKey":"zone","maxSkew":0,"whenUnsatisfiable":"DoNotSchedule"}]
Pod refused /spec/affinity {"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[]}}}
Pod refused /spec/affinity {"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{}}]}}
Pod refused /spec/terminationGracePeriodSeconds "30s"
Pod taken /spec/terminationGracePeriodSeconds -1
Pod strict /spec/containers/0/env/- {"name":"LOG","value":"debug"}
Pod taken /spec/imagePullSecrets [{}]
Pod cluster /spec/priorityClassName "missing"
Pod cluster /spec/serviceAccountName "missing"
StatefulSet taken /spec/serviceName
StatefulSet refused /spec/serviceName 5
StatefulSet taken /metadata/name "a-name-that-leaves-no-room-for-the-labels-of-its-pods"
StatefulSet refused /spec/podManagementPolicy "parallel"
StatefulSet refused /spec/updateStrategy {"type":"OnDelete","rollingUpdate":{"partition":1}}
StatefulSet refused /spec/updateStrategy {"rollingUpdate":{"partition":-1}}
StatefulSet refused /spec/template/spec/restartPolicy "OnFailure"
DaemonSet refused /spec/updateStrategy {"rollingUpdate":{"maxSurge":1,"maxUnavailable":1}}
DaemonSet refused /spec/updateStrategy {"rollingUpdate":{"maxUnavailable":0}}
DaemonSet taken /spec/updateStrategy {"rollingUpdate":{"maxUnavailable":"10%"}}
Job refused /spec/template/spec/restartPolicy "Always"
Job refused /spec/template/spec/restartPolicy
Job refused /spec/backoffLimit -1
Job refused /spec/completionMode "indexed"
Job taken /spec/completionMode "Indexed"
Job refused /spec/selector {"matchLabels":{"app":"web"}}
Job refused /spec/podFailurePolicy {"rules":[{"action":"Ignore"}]}
Job refused /spec/podFailurePolicy {"rules":[{"action":"FailJob","onExitCodes":{"operator":"In","values":[0]}}]}
CronJob refused /spec/schedule "61 * * * *"
CronJob refused /spec/schedule "* * * * * *"
CronJob refused /spec/schedule "every day"
CronJob refused /spec/schedule
CronJob refused /spec/timeZone "Europe/Berln"
CronJob refused /spec/timeZone "Local"
CronJob taken /spec/timeZone "Asia/Calcutta"
CronJob refused /spec/concurrencyPolicy "forbid"
CronJob refused /metadata/name "a-name-that-leaves-no-room-for-the-suffix-of-its-jobs"
CronJob refused /spec/startingDeadlineSeconds -1
Service cluster /metadata/name "1web"
Service refused /metadata/name "web.shop"
Service refused /spec/ports []
Service refused /spec/ports/0/port "80"
Service refused /spec/ports/0/port 0
Service refused /spec/ports/0/targetPort "8080"
Service cluster /spec/ports/0/protocol "http"
Service refused /spec/ports/0/nodePort 30080
Service taken /spec/ports/0/nodePort 0
Service refused /spec/ports/- {"port":443}
Service refused /spec/type "Loadbalancer"
Service refused /spec/type "ExternalName"
Service refused /spec/selector {"matchLabels":{"app":"web"}}
Service refused /spec/clusterIP "none"
Service refused /spec/externalTrafficPolicy "Local"
Service refused /spec/loadBalancerSourceRanges ["10.0.0.0/8"]
Service refused /spec/sessionAffinity "clientIP"
Service refused /spec/externalIPs ["web.example.com"]
Service cluster /spec/ipFamilies ["IPv6"]
Ingress refused /spec/rules/0/host "http://example.com"
Ingress refused /spec/rules/0/host "example.com:80"
Ingress refused /spec/rules/0/host "1.2.3.4"
Ingress refused /spec/rules/0/host "*"
Ingress taken /spec/rules/0/host "*.example.com"
Ingress refused /spec/rules/0/http/paths/0/path "api"
Ingress refused /spec/rules/0/http/paths/0/path "/a//b"
Ingress refused /spec/rules/0/http/paths/0/pathType
Ingress refused /spec/rules/0/http/paths/0/pathType "prefix"
Ingress refused /spec/rules/0/http/paths/0/backend {"serviceName":"web","servicePort":80}
Ingress refused /spec/rules/0/http/paths/0/backend {"service":{"name":"web","port":80}}
Ingress refused /spec/rules/0/http/paths/0/backend {"service":{"name":"web"}}
Ingress refused /spec/rules
Ingress refused /spec/tls [{"hosts":"example.com"}]
Ingress taken /spec/tls [{"hosts":["example.com"]}]
NetworkPolicy refused /spec/ingress/0/from/0 {}
NetworkPolicy refused /spec/ingress/0/from/0 {"ipBlock":{"cidr":"10.0.0.1"}}
NetworkPolicy refused /spec/ingress/0/from/0 {"ipBlock":{"cidr":"10.0.0.0/8","except":["192.168.0.0/16"]}}
NetworkPolicy refused /spec/ingress/0/from/0 {"ipBlock":{"cidr":"10.0.0.0/8"},"podSelector":{}}
NetworkPolicy refused /spec/ingress/0/ports/0 {"port":80,"endPort":70}
NetworkPolicy refused /spec/ingress/0/ports/0 {"port":"http","endPort":90}
NetworkPolicy refused /spec/policyTypes ["ingress"]
ConfigMap refused /data/retries 3
ConfigMap refused /data/debug true
ConfigMap refused /data/a~1b "x"
ConfigMap refused /data/..a "x"
ConfigMap refused /binaryData {"a.txt":"YQ=="}
ConfigMap refused /binaryData {"b":"not base64"}
ConfigMap taken /binaryData {"b":"YWJj\\nZGVm\\n"}
ConfigMap refused /immutable "true"
Secret refused /data/token "plain text"
Secret refused /data/token 5
Secret refused /type "kubernetes.io/tls"
Secret refused /type "kubernetes.io/dockerconfigjson"
Secret taken /stringData {"token":"plain text"}
PersistentVolumeClaim refused /spec/resources
PersistentVolumeClaim refused /spec/resources/requests/storage "1GB"
PersistentVolumeClaim refused /spec/resources/requests/storage "0"
PersistentVolumeClaim refused /spec/accessModes []
PersistentVolumeClaim cluster /spec/accessModes ["RWO"]
PersistentVolumeClaim refused /spec/accessModes "ReadWriteOnce"
PersistentVolumeClaim taken /spec/storageClassName ""
StorageClass refused /reclaimPolicy "retain"
StorageClass cluster /volumeBindingMode "WaitForConsumer"
StorageClass refused /parameters {"iops":3000}
StorageClass refused /provisioner
ServiceAccount refused /automountServiceAccountToken "false"
Role refused /rules/0/verbs []
Role refused /rules/0/verbs "get"
Role refused /rules/0/apiGroups
Role refused /rules/0/nonResourceURLs ["/metrics"]
Role taken /rules []
RoleBinding refused /roleRef
RoleBinding refused /roleRef/kind "role"
RoleBinding refused /roleRef/kind "User"
RoleBinding refused /subjects/0/kind "serviceaccount"
RoleBinding refused /subjects/0/apiGroup "rbac.authorization.k8s.io"
RoleBinding taken /subjects/0/namespace "default"
ClusterRoleBinding refused /subjects/0/namespace
ClusterRoleBinding refused /roleRef/kind "Role"
HorizontalPodAutoscaler refused /spec/minReplicas 6
HorizontalPodAutoscaler refused /spec/minReplicas 0
HorizontalPodAutoscaler refused /spec/maxReplicas
HorizontalPodAutoscaler refused /spec/maxReplicas 0
HorizontalPodAutoscaler refused /spec/scaleTargetRef
HorizontalPodAutoscaler refused /spec/metrics/0/resource/target/averageUtilization "80%"
HorizontalPodAutoscaler refused /spec/metrics/0/resource/target {"type":"Utilization"}
HorizontalPodAutoscaler cluster /spec/metrics/0/type "cpu"
HorizontalPodAutoscaler refused /spec/behavior {"scaleDown":{"stabilizationWindowSeconds":4000}}
PodDisruptionBudget refused /spec/minAvailable 1
PodDisruptionBudget refused /spec/maxUnavailable "50"
PodDisruptionBudget refused /spec/maxUnavailable "150%"
PodDisruptionBudget refused /spec/maxUnavailable -1
Namespace refused /metadata/name "my.shop"
PersistentVolume refused /spec/capacity
PersistentVolume refused /spec/capacity/storage "1GB"
PersistentVolume refused /spec/nfs
PersistentVolume refused /spec/hostPath {"path":"/a"}
PersistentVolume refused /spec/persistentVolumeReclaimPolicy "retain"
ValidatingWebhookConfiguration refused /webhooks/0/name "web"
ValidatingWebhookConfiguration refused /webhooks/0/sideEffects
ValidatingWebhookConfiguration refused /webhooks/0/clientConfig {}
ValidatingWebhookConfiguration refused /webhooks/0/clientConfig {"url":"http://example.com"}
ValidatingWebhookConfiguration refused /webhooks/0/timeoutSeconds 60
ValidatingWebhookConfiguration refused /webhooks/0/rules/0/operations ["create"]
ValidatingWebhookConfiguration refused /webhooks/0/admissionReviewVersions ["v2"]
ValidatingAdmissionPolicy refused /spec/validations []
ValidatingAdmissionPolicy refused /spec/matchConstraints
ValidatingAdmissionPolicy refused /spec/validations/0/reason "Wrong"
ValidatingAdmissionPolicyBinding refused /spec/validationActions ["Deny","Warn"]
ValidatingAdmissionPolicyBinding refused /spec/policyName
PriorityClass refused /value "high"
PriorityClass refused /value 2000000000
PriorityClass refused /metadata/name "system-mine"
IngressClass refused /spec/controller "nginx"
`
  .trim()
  .split('\n')
  .map((line) => /^(?<kind>\w+) (?<verdict>\w+) (?<path>\S+) ?(?<json>.*)$/.exec(line)?.groups as unknown as Row);

interface Row {
  readonly kind: string;
  readonly verdict: 'refused' | 'taken' | 'cluster' | 'strict';
  readonly path: string;
  readonly json: string;
}

interface Lifted {
  patch(operations: readonly object[]): Lifted;
  toJSON(): KubeObject;
  unchecked(): KubeObject;
}

const { client } = await serveTests({ controllers: 'none' });

/** The sound object of a kind with one field changed. */
function changed({ kind, path, json }: Row): Lifted {
  const object = sound.map((each) => each.toJSON()).find((each) => each.kind === kind);
  const Builder = (builders as unknown as Record<string, { from(plain: unknown): Lifted }>)[kind];
  const change = json === '' ? { op: 'remove', path } : { op: 'add', path, value: JSON.parse(json) as unknown };
  return Builder?.from(object).patch([change]) as Lifted;
}

function isRefused(builder: Lifted): boolean {
  try {
    builder.toJSON();
    return false;
  } catch (error) {
    if (builders.isBuilderError(error)) return true;
    throw error;
  }
}

async function isRefusedByServer(object: KubeObject): Promise<boolean> {
  const { plural, namespaced } = (builders as unknown as Record<string, builders.Kind<KubeObject>>)[object.kind] ?? {};
  const root = object.apiVersion === 'v1' ? '/api/v1' : `/apis/${object.apiVersion}`;
  const place = namespaced === true ? `/namespaces/${object.metadata.namespace ?? 'default'}` : '';
  const answer = await client.send('POST', `${root}${place}/${plural}?dryRun=All&fieldValidation=Strict`, {
    body: object,
  });
  return answer.status >= 300;
}

type Outcome = 'neither' | 'builder' | 'server' | 'both';

/** Who refuses. That a server which knows fewer rules takes a mistake is not a fault of the builder. */
const expected: Readonly<Record<Row['verdict'], readonly Outcome[]>> = {
  refused: ['both', 'builder'],
  taken: ['neither'],
  cluster: ['neither', 'server'],
  strict: ['builder'],
};

async function whoRefuses(builder: Lifted): Promise<Outcome> {
  const byServer = await isRefusedByServer(builder.unchecked());
  if (isRefused(builder)) return byServer ? 'both' : 'builder';
  return byServer ? 'server' : 'neither';
}

describe('sound objects', () => {
  it.each(sound.map((each) => [each.toJSON().kind, each.toJSON()] as const))('%s', async (_kind, object) => {
    expect(await isRefusedByServer(object)).toBe(false);
  });
});

describe('usual mistakes', () => {
  it.each(rows)('$kind $path $json: $verdict', async (row) => {
    expect(expected[row.verdict]).toContain(await whoRefuses(changed(row)));
  });
});
