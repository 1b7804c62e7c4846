/**
 * Common manifest errors, builder against server: the builder rejects what a server rejects, and accepts what a server
 * accepts. Each row changes one field of a valid object.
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

const validObjects: readonly { toJSON(): KubeObject }[] = [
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
 * `KIND VERDICT POINTER [JSON]`: the field at the pointer gets the value, or is removed. `rejected`: by builder and
 * server. `accepted`: by both. `cluster`: only a cluster can know. `strict`: a server accepts it, but it cannot
 * be intended.
 */
const rows = `
Deployment rejected /metadata/name "Web"
Deployment rejected /metadata/name "web_1"
Deployment rejected /metadata/name
Deployment accepted /metadata/name "web.v2"
Deployment rejected /metadata/namespace "Shop"
Deployment rejected /metadata/labels/version 1.2
Deployment rejected /metadata/labels/version "1.2 beta"
Deployment rejected /metadata/labels/a~1b~1c "x"
Deployment accepted /metadata/labels/version ""
Deployment rejected /metadata/annotations {"replicas":3}
Deployment accepted /metadata/annotations {"note":"any text, whatever"}
Deployment accepted /metadata/annotations null
Deployment rejected /metadata/finalizers ["cleanup"]
Deployment accepted /metadata/finalizers ["example.com/cleanup"]
Deployment rejected /metadata/ownerReferences [{"name":"a"}]
Deployment rejected /spec/replicas "3"
Deployment rejected /spec/replicas -1
Deployment rejected /spec/replicas 1.5
Deployment accepted /spec/replicas 0
Deployment accepted /spec/replicas null
Deployment rejected /spec/selector
Deployment rejected /spec/selector {}
Deployment rejected /spec/selector {"matchLabels":{"app":"other"}}
Deployment rejected /spec/selector {"matchExpressions":[{"key":"app","operator":"In"}]}
Deployment rejected /spec/selector {"matchExpressions":[{"key":"app","operator":"Exists","values":["a"]}]}
Deployment rejected /spec/selector {"matchExpressions":[{"key":"app","operator":"exists"}]}
Deployment rejected /spec/template/metadata/labels {"tier":"front"}
Deployment rejected /spec/template/spec/restartPolicy "Never"
Deployment rejected /spec/template/spec/restartPolicy "always"
Deployment rejected /spec/template/spec/containers []
Deployment rejected /spec/template/spec/containers
Deployment rejected /spec/template/spec/activeDeadlineSeconds 10
Deployment cluster /spec/strategy {"type":"Rolling"}
Deployment rejected /spec/strategy {"type":"Recreate","rollingUpdate":{"maxSurge":1}}
Deployment rejected /spec/strategy {"rollingUpdate":{"maxSurge":0,"maxUnavailable":0}}
Deployment rejected /spec/strategy {"rollingUpdate":{"maxSurge":"25"}}
Deployment rejected /spec/strategy {"rollingUpdate":{"maxUnavailable":"150%"}}
Deployment accepted /spec/strategy {"rollingUpdate":{"maxSurge":"150%"}}
Deployment rejected /spec/minReadySeconds 700
Deployment rejected /spec/minReadySeconds "10s"
Deployment rejected /spec/paused "yes"
Pod rejected /spec/containers/0/name "App"
Pod rejected /spec/containers/0/name
Pod rejected /spec/containers/0/image
Pod cluster /spec/containers/0/image " nginx"
Pod rejected /spec/containers/0/imagePullPolicy "ifnotpresent"
Pod rejected /spec/containers/0/command "sh -c x"
Pod rejected /spec/containers/0/args ["--port",8080]
Pod rejected /spec/containers/0/env/0/value true
Pod rejected /spec/containers/0/env/0/value 5
Pod rejected /spec/containers/0/env/0/name ""
Pod rejected /spec/containers/0/env/0/name "A=B"
Pod rejected /spec/containers/0/env {"LOG":"info"}
Pod rejected /spec/containers/0/env/1/value "x"
Pod rejected /spec/containers/0/env/1/valueFrom {}
Pod rejected /spec/containers/0/env/1/valueFrom {"secretKeyRef":{"name":"db"}}
Pod rejected /spec/containers/0/env/1/valueFrom {"fieldRef":{"fieldPath":"status.podIp"}}
Pod rejected /spec/containers/0/env/1/valueFrom {"fieldRef":{"fieldPath":"metadata.labels"}}
Pod accepted /spec/containers/0/env/1/valueFrom {"fieldRef":{"fieldPath":"metadata.labels['app']"}}
Pod rejected /spec/containers/0/env/1/valueFrom {"resourceFieldRef":{"resource":"limits.gpu"}}
Pod rejected /spec/containers/0/ports/0/containerPort 0
Pod rejected /spec/containers/0/ports/0/containerPort 70000
Pod rejected /spec/containers/0/ports/0/containerPort "80"
Pod rejected /spec/containers/0/ports/0/protocol "tcp"
Pod rejected /spec/containers/0/ports/0/name "a-very-long-port-name"
Pod rejected /spec/containers/0/ports/0/name "HTTP"
Pod accepted /spec/containers/0/ports/0/hostPort 0
Pod accepted /spec/containers/0/ports/- {"name":"https","containerPort":8080}
Pod rejected /spec/containers/0/ports/- {"name":"http","containerPort":8081}
Pod rejected /spec/containers/0/resources/requests/cpu "100mi"
Pod rejected /spec/containers/0/resources/requests/cpu "2"
Pod rejected /spec/containers/0/resources/requests/cpu "-1"
Pod rejected /spec/containers/0/resources/requests/memory "128 Mi"
Pod rejected /spec/containers/0/resources/requests/memory "128MB"
Pod accepted /spec/containers/0/resources/requests/memory 1000000
Pod rejected /spec/containers/0/resources/limits/gpu "1"
Pod rejected /spec/containers/0/resources/limits/example.com~1gpu "500m"
Pod accepted /spec/containers/0/resources/limits/example.com~1gpu "1"
Pod rejected /spec/containers/0/readinessProbe {}
Pod rejected /spec/containers/0/readinessProbe {"httpGet":{"path":"/"}}
Pod rejected /spec/containers/0/readinessProbe {"httpGet":{"port":80,"scheme":"https"}}
Pod rejected /spec/containers/0/readinessProbe {"httpGet":{"port":80},"tcpSocket":{"port":80}}
Pod rejected /spec/containers/0/readinessProbe {"tcpSocket":{"port":"8080"}}
Pod rejected /spec/containers/0/readinessProbe {"exec":{"command":"cat /ok"}}
Pod rejected /spec/containers/0/readinessProbe {"exec":{}}
Pod rejected /spec/containers/0/readinessProbe/timeoutSeconds -1
Pod accepted /spec/containers/0/readinessProbe/timeoutSeconds 0
Pod rejected /spec/containers/0/livenessProbe {"tcpSocket":{"port":80},"successThreshold":2}
Pod rejected /spec/containers/0/lifecycle {"preStop":{}}
Pod rejected /spec/containers/0/lifecycle {"preStop":{"exec":{"command":["a"]},"sleep":{"seconds":1}}}
Pod rejected /spec/containers/0/volumeMounts/0/name "missing"
Pod rejected /spec/containers/0/volumeMounts/0/mountPath
Pod rejected /spec/containers/0/volumeMounts/- {"name":"config","mountPath":"/etc/app"}
Pod rejected /spec/containers/0/securityContext {"privileged":"true"}
Pod rejected /spec/containers/0/securityContext {"runAsUser":"root"}
Pod rejected /spec/containers/0/securityContext {"runAsUser":-1}
Pod rejected /spec/containers/0/securityContext {"privileged":true,"allowPrivilegeEscalation":false}
Pod rejected /spec/containers/0/securityContext {"seccompProfile":{"type":"runtimeDefault"}}
Pod rejected /spec/containers/0/securityContext {"seccompProfile":{"type":"Localhost"}}
Pod rejected /spec/containers/- {"name":"app","image":"a:1"}
Pod rejected /spec/initContainers [{"name":"app","image":"a:1"}]
Pod rejected /spec/volumes/- {"name":"config","emptyDir":{}}
Pod rejected /spec/volumes/- {"name":"Data","emptyDir":{}}
Pod rejected /spec/volumes/- {"name":"data","emptyDir":{"sizeLimit":"1GB"}}
Pod rejected /spec/volumes/- {"name":"data","emptyDir":{},"hostPath":{"path":"/a"}}
Pod accepted /spec/volumes/- {"name":"data"}
Pod rejected /spec/volumes/- {"name":"data","configMap":{}}
Pod rejected /spec/volumes/- {"name":"data","secret":{"name":"db"}}
Pod rejected /spec/volumes/- {"name":"data","configMap":{"name":"a","defaultMode":644}}
Pod rejected /spec/volumes/- {"name":"data","configMap":{"name":"a","defaultMode":"0644"}}
Pod rejected /spec/volumes/- {"name":"data","configMap":{"name":"a","items":[{"key":"a","path":"/a"}]}}
Pod rejected /spec/volumes/- {"name":"data","configMap":{"name":"a","items":[{"key":"a","path":"../a"}]}}
Pod rejected /spec/volumes/- {"name":"data","hostPath":{"path":"/a","type":"directory"}}
Pod rejected /spec/volumes/- {"name":"data","persistentVolumeClaim":{}}
Pod rejected /spec/dnsPolicy "clusterFirst"
Pod rejected /spec/hostname "web.local"
Pod rejected /spec/hostAliases [{"ip":"localhost","hostnames":["a"]}]
Pod rejected /spec/nodeSelector {"disk":true}
Pod rejected /spec/tolerations [{"key":"a","operator":"equal","value":"b"}]
Pod rejected /spec/tolerations [{"operator":"Equal","value":"b"}]
Pod rejected /spec/tolerations [{"key":"a","operator":"Exists","value":"b"}]
Pod rejected /spec/tolerations [{"key":"a","effect":"NoSchedule","tolerationSeconds":5}]
Pod accepted /spec/tolerations [{"operator":"Exists"}]
Pod rejected /spec/topologySpreadConstraints [{"topologyKey":"zone","whenUnsatisfiable":"DoNotSchedule"}]
Pod rejected /spec/topologySpreadConstraints [{"topologyKey":"zone","maxSkew":0,"whenUnsatisfiable":"DoNotSchedule"}]
Pod rejected /spec/affinity {"nodeAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":{"nodeSelectorTerms":[]}}}
Pod rejected /spec/affinity {"podAntiAffinity":{"requiredDuringSchedulingIgnoredDuringExecution":[{"labelSelector":{}}]}}
Pod rejected /spec/terminationGracePeriodSeconds "30s"
Pod accepted /spec/terminationGracePeriodSeconds -1
Pod strict /spec/containers/0/env/- {"name":"LOG","value":"debug"}
Pod accepted /spec/imagePullSecrets [{}]
Pod cluster /spec/priorityClassName "missing"
Pod cluster /spec/serviceAccountName "missing"
StatefulSet accepted /spec/serviceName
StatefulSet rejected /spec/serviceName 5
StatefulSet accepted /metadata/name "a-name-that-leaves-no-room-for-the-labels-of-its-pods"
StatefulSet rejected /spec/podManagementPolicy "parallel"
StatefulSet rejected /spec/updateStrategy {"type":"OnDelete","rollingUpdate":{"partition":1}}
StatefulSet rejected /spec/updateStrategy {"rollingUpdate":{"partition":-1}}
StatefulSet rejected /spec/template/spec/restartPolicy "OnFailure"
DaemonSet rejected /spec/updateStrategy {"rollingUpdate":{"maxSurge":1,"maxUnavailable":1}}
DaemonSet rejected /spec/updateStrategy {"rollingUpdate":{"maxUnavailable":0}}
DaemonSet accepted /spec/updateStrategy {"rollingUpdate":{"maxUnavailable":"10%"}}
Job rejected /spec/template/spec/restartPolicy "Always"
Job rejected /spec/template/spec/restartPolicy
Job rejected /spec/backoffLimit -1
Job rejected /spec/completionMode "indexed"
Job accepted /spec/completionMode "Indexed"
Job rejected /spec/selector {"matchLabels":{"app":"web"}}
Job rejected /spec/podFailurePolicy {"rules":[{"action":"Ignore"}]}
Job rejected /spec/podFailurePolicy {"rules":[{"action":"FailJob","onExitCodes":{"operator":"In","values":[0]}}]}
CronJob rejected /spec/schedule "61 * * * *"
CronJob rejected /spec/schedule "* * * * * *"
CronJob rejected /spec/schedule "every day"
CronJob rejected /spec/schedule
CronJob rejected /spec/timeZone "Europe/Berln"
CronJob rejected /spec/timeZone "Local"
CronJob accepted /spec/timeZone "Asia/Calcutta"
CronJob rejected /spec/concurrencyPolicy "forbid"
CronJob rejected /metadata/name "a-name-that-leaves-no-room-for-the-suffix-of-its-jobs"
CronJob rejected /spec/startingDeadlineSeconds -1
Service cluster /metadata/name "1web"
Service rejected /metadata/name "web.shop"
Service rejected /spec/ports []
Service rejected /spec/ports/0/port "80"
Service rejected /spec/ports/0/port 0
Service rejected /spec/ports/0/targetPort "8080"
Service cluster /spec/ports/0/protocol "http"
Service rejected /spec/ports/0/nodePort 30080
Service accepted /spec/ports/0/nodePort 0
Service rejected /spec/ports/- {"port":443}
Service rejected /spec/type "Loadbalancer"
Service rejected /spec/type "ExternalName"
Service rejected /spec/selector {"matchLabels":{"app":"web"}}
Service rejected /spec/clusterIP "none"
Service rejected /spec/externalTrafficPolicy "Local"
Service rejected /spec/loadBalancerSourceRanges ["10.0.0.0/8"]
Service rejected /spec/sessionAffinity "clientIP"
Service rejected /spec/externalIPs ["web.example.com"]
Service cluster /spec/ipFamilies ["IPv6"]
Ingress rejected /spec/rules/0/host "http://example.com"
Ingress rejected /spec/rules/0/host "example.com:80"
Ingress rejected /spec/rules/0/host "1.2.3.4"
Ingress rejected /spec/rules/0/host "*"
Ingress accepted /spec/rules/0/host "*.example.com"
Ingress rejected /spec/rules/0/http/paths/0/path "api"
Ingress rejected /spec/rules/0/http/paths/0/path "/a//b"
Ingress rejected /spec/rules/0/http/paths/0/pathType
Ingress rejected /spec/rules/0/http/paths/0/pathType "prefix"
Ingress rejected /spec/rules/0/http/paths/0/backend {"serviceName":"web","servicePort":80}
Ingress rejected /spec/rules/0/http/paths/0/backend {"service":{"name":"web","port":80}}
Ingress rejected /spec/rules/0/http/paths/0/backend {"service":{"name":"web"}}
Ingress rejected /spec/rules
Ingress rejected /spec/tls [{"hosts":"example.com"}]
Ingress accepted /spec/tls [{"hosts":["example.com"]}]
NetworkPolicy rejected /spec/ingress/0/from/0 {}
NetworkPolicy rejected /spec/ingress/0/from/0 {"ipBlock":{"cidr":"10.0.0.1"}}
NetworkPolicy rejected /spec/ingress/0/from/0 {"ipBlock":{"cidr":"10.0.0.0/8","except":["192.168.0.0/16"]}}
NetworkPolicy rejected /spec/ingress/0/from/0 {"ipBlock":{"cidr":"10.0.0.0/8"},"podSelector":{}}
NetworkPolicy rejected /spec/ingress/0/ports/0 {"port":80,"endPort":70}
NetworkPolicy rejected /spec/ingress/0/ports/0 {"port":"http","endPort":90}
NetworkPolicy rejected /spec/policyTypes ["ingress"]
ConfigMap rejected /data/retries 3
ConfigMap rejected /data/debug true
ConfigMap rejected /data/a~1b "x"
ConfigMap rejected /data/..a "x"
ConfigMap rejected /binaryData {"a.txt":"YQ=="}
ConfigMap rejected /binaryData {"b":"not base64"}
ConfigMap accepted /binaryData {"b":"YWJj\\nZGVm\\n"}
ConfigMap rejected /immutable "true"
Secret rejected /data/token "plain text"
Secret rejected /data/token 5
Secret rejected /type "kubernetes.io/tls"
Secret rejected /type "kubernetes.io/dockerconfigjson"
Secret accepted /stringData {"token":"plain text"}
PersistentVolumeClaim rejected /spec/resources
PersistentVolumeClaim rejected /spec/resources/requests/storage "1GB"
PersistentVolumeClaim rejected /spec/resources/requests/storage "0"
PersistentVolumeClaim rejected /spec/accessModes []
PersistentVolumeClaim cluster /spec/accessModes ["RWO"]
PersistentVolumeClaim rejected /spec/accessModes "ReadWriteOnce"
PersistentVolumeClaim accepted /spec/storageClassName ""
StorageClass rejected /reclaimPolicy "retain"
StorageClass cluster /volumeBindingMode "WaitForConsumer"
StorageClass rejected /parameters {"iops":3000}
StorageClass rejected /provisioner
ServiceAccount rejected /automountServiceAccountToken "false"
Role rejected /rules/0/verbs []
Role rejected /rules/0/verbs "get"
Role rejected /rules/0/apiGroups
Role rejected /rules/0/nonResourceURLs ["/metrics"]
Role accepted /rules []
RoleBinding rejected /roleRef
RoleBinding rejected /roleRef/kind "role"
RoleBinding rejected /roleRef/kind "User"
RoleBinding rejected /subjects/0/kind "serviceaccount"
RoleBinding rejected /subjects/0/apiGroup "rbac.authorization.k8s.io"
RoleBinding accepted /subjects/0/namespace "default"
ClusterRoleBinding rejected /subjects/0/namespace
ClusterRoleBinding rejected /roleRef/kind "Role"
HorizontalPodAutoscaler rejected /spec/minReplicas 6
HorizontalPodAutoscaler rejected /spec/minReplicas 0
HorizontalPodAutoscaler rejected /spec/minReplicas -1
HorizontalPodAutoscaler rejected /spec/maxReplicas
HorizontalPodAutoscaler rejected /spec/maxReplicas 0
HorizontalPodAutoscaler rejected /spec/scaleTargetRef
HorizontalPodAutoscaler rejected /spec/metrics/0/resource/target/averageUtilization "80%"
HorizontalPodAutoscaler rejected /spec/metrics/0/resource/target {"type":"Utilization"}
HorizontalPodAutoscaler cluster /spec/metrics/0/type "cpu"
HorizontalPodAutoscaler rejected /spec/behavior {"scaleDown":{"stabilizationWindowSeconds":4000}}
PodDisruptionBudget rejected /spec/minAvailable 1
PodDisruptionBudget rejected /spec/maxUnavailable "50"
PodDisruptionBudget rejected /spec/maxUnavailable "150%"
PodDisruptionBudget rejected /spec/maxUnavailable -1
Namespace rejected /metadata/name "my.shop"
PersistentVolume rejected /spec/capacity
PersistentVolume rejected /spec/capacity/storage "1GB"
PersistentVolume rejected /spec/nfs
PersistentVolume rejected /spec/hostPath {"path":"/a"}
PersistentVolume rejected /spec/persistentVolumeReclaimPolicy "retain"
ValidatingWebhookConfiguration rejected /webhooks/0/name "web"
ValidatingWebhookConfiguration rejected /webhooks/0/sideEffects
ValidatingWebhookConfiguration rejected /webhooks/0/clientConfig {}
ValidatingWebhookConfiguration rejected /webhooks/0/clientConfig {"url":"http://example.com"}
ValidatingWebhookConfiguration rejected /webhooks/0/timeoutSeconds 60
ValidatingWebhookConfiguration rejected /webhooks/0/rules/0/operations ["create"]
ValidatingWebhookConfiguration rejected /webhooks/0/admissionReviewVersions ["v2"]
ValidatingAdmissionPolicy rejected /spec/validations []
ValidatingAdmissionPolicy rejected /spec/matchConstraints
ValidatingAdmissionPolicy rejected /spec/validations/0/reason "Wrong"
ValidatingAdmissionPolicyBinding rejected /spec/validationActions ["Deny","Warn"]
ValidatingAdmissionPolicyBinding rejected /spec/policyName
PriorityClass rejected /value "high"
PriorityClass rejected /value 2000000000
PriorityClass rejected /metadata/name "system-mine"
IngressClass rejected /spec/controller "nginx"
`
  .trim()
  .split('\n')
  .map((line) => /^(?<kind>\w+) (?<verdict>\w+) (?<path>\S+) ?(?<json>.*)$/.exec(line)?.groups as unknown as Row);

interface Row {
  readonly kind: string;
  readonly verdict: 'rejected' | 'accepted' | 'cluster' | 'strict';
  readonly path: string;
  readonly json: string;
}

interface Lifted {
  patch(operations: readonly object[]): Lifted;
  toJSON(): KubeObject;
  unchecked(): KubeObject;
}

const { client } = await serveTests({ controllers: 'none' });

/** The valid object of a kind with one field changed. */
function changed({ kind, path, json }: Row): Lifted {
  const object = validObjects.map((each) => each.toJSON()).find((each) => each.kind === kind);
  const Builder = (builders as unknown as Record<string, { from(plain: unknown): Lifted }>)[kind];
  const change = json === '' ? { op: 'remove', path } : { op: 'add', path, value: JSON.parse(json) as unknown };
  return Builder?.from(object).patch([change]) as Lifted;
}

function isRejected(builder: Lifted): boolean {
  try {
    builder.toJSON();
    return false;
  } catch (error) {
    if (builders.isBuilderError(error)) return true;
    throw error;
  }
}

async function isRejectedByServer(object: KubeObject): Promise<boolean> {
  const { plural, namespaced } = (builders as unknown as Record<string, builders.Kind<KubeObject>>)[object.kind] ?? {};
  const root = object.apiVersion === 'v1' ? '/api/v1' : `/apis/${object.apiVersion}`;
  const place = namespaced === true ? `/namespaces/${object.metadata.namespace ?? 'default'}` : '';
  const response = await client.send('POST', `${root}${place}/${plural}?dryRun=All&fieldValidation=Strict`, {
    body: object,
  });
  return response.status >= 300;
}

type Outcome = 'neither' | 'builder' | 'server' | 'both';

/** Who rejects it. A server with fewer rules may accept an error; that is not a fault of the builder. */
const expected: Readonly<Record<Row['verdict'], readonly Outcome[]>> = {
  rejected: ['both', 'builder'],
  accepted: ['neither'],
  cluster: ['neither', 'server'],
  strict: ['builder'],
};

async function whoRejects(builder: Lifted): Promise<Outcome> {
  const byServer = await isRejectedByServer(builder.unchecked());
  if (isRejected(builder)) return byServer ? 'both' : 'builder';
  return byServer ? 'server' : 'neither';
}

describe('valid objects', () => {
  it.each(validObjects.map((each) => [each.toJSON().kind, each.toJSON()] as const))('%s', async (_kind, object) => {
    expect(await isRejectedByServer(object)).toBe(false);
  });
});

describe('common manifest errors', () => {
  it.each(rows)('$kind $path $json: $verdict', async (row) => {
    expect(expected[row.verdict]).toContain(await whoRejects(changed(row)));
  });
});
