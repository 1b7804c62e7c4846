/**
 * Manifests as one Helm template. Each field that a value controls is replaced with a marker, the manifests are rendered as YAML,
 * and each marker then becomes a template expression. Values combine with the generated fields as in `operator.manifests()`.
 */
import { randomBytes } from 'node:crypto';
import { type KubeObject, type Manifests, manifests } from '@k8sop/builders';
import { isCrd } from '@k8sop/builders/internal';
import type { V1StatefulSetSpec } from '@k8sop/builders/k8s/apps/v1';
import { chartGuards, namespaceGuard } from './chart-guards.ts';
import { isElectionRole, isWorkload, type Workload } from '../workload.ts';

/** Part of each placeholder, so that no text of a user equals one. No placeholder remains in the chart. */
const unique = randomBytes(4).toString('hex');

/** Placeholder for the release's namespace in the manifests that `chartTemplate` receives. */
export const releaseNamespace: string = `k8sop-release-${unique}`;

/** Absent parts are empty. */
export function imageParts(workload: Workload): Record<'repository' | 'tag' | 'digest', string> {
  const { image = '' } = workload.spec.template.spec.containers[0];
  const [, repository = '', tag = '', digest = ''] = /^(.*?)(?::([^/:@]+))?(?:@(.+))?$/.exec(image) ?? [];
  return { repository, tag, digest };
}

export function chartTemplate({ objects }: Manifests, workload: Workload): string {
  const expressions: string[] = [];
  const mark = (expression: string): string => `k8sop-value-${unique}-${expressions.push(expression) - 1}`;
  const documents = objects.map((object) => {
    const yaml = `---\n${templateText(marked(object, workload, mark))}`;
    return isCrd(object) ? `{{- if ${replaced('crds', true)} }}\n${yaml}{{- end }}\n` : yaml;
  });
  const body = documents
    .join('')
    .replaceAll(
      new RegExp(`^( *)(\\S+): k8sop-value-${unique}-(\\d+)$`, 'gm'),
      (_, indent: string, key: string, index: string) => {
        const expression = expressions[Number(index)];
        if (key === 'replicas') return `${indent}${key}: {{ toJson ${expression} }}`; // 0 is a value
        return `${indent}{{- with ${expression} }}\n${indent}${key}: {{ template "k8sop.yaml" . }}\n${indent}{{- end }}`;
      },
    )
    .replaceAll(new RegExp(`(?<=[:-] )${releaseNamespace}$`, 'gm'), '{{ quote .Release.Namespace }}') // "123" stays a string
    .replaceAll(releaseNamespace, '{{ .Release.Namespace }}');
  const { namespace = releaseNamespace } = workload.metadata;
  const fixedNamespace = namespace === releaseNamespace ? '' : namespaceGuard(namespace);
  return `${yamlTemplate}${fixedNamespace}${variables(workload)}${chartGuards(objects, workload)}${body}`;
}

/** Prints a value as JSON, and escapes the characters that JSON allows, but YAML rejects or reads as a line break. */
const yamlTemplate = `{{- define "k8sop.yaml" }}
{{- $json := toJson . }}
{{- range regexFindAll \`[\\x{7f}-\\x{9f}\\x{feff}\\x{fffe}\\x{ffff}]\` $json -1 }}
{{- $json = replace . (printf "%+q" . | trimAll \`"\`) $json }}
{{- end }}
{{- $json }}
{{- end }}
`;

/** Helm deletes `<no value>` from its output, and trims white space around actions and documents. */
const alteredByHelm = /<no value>|\s$/;

/** An object as YAML that Helm prints unchanged. A string that it would alter is written in double quotes, with escapes. */
function templateText(object: KubeObject): string {
  const strings: string[] = [];
  const hide = (text: string): string =>
    alteredByHelm.test(text) ? `k8sop-text-${unique}-${strings.push(text) - 1}` : text;
  const hidden = JSON.stringify(object).replaceAll(/"[^"\\]*(?:\\.[^"\\]*)*"/g, (quoted) =>
    JSON.stringify(hide(JSON.parse(quoted) as string)),
  );
  return manifests(JSON.parse(hidden) as KubeObject)
    .toYAML()
    .replaceAll(new RegExp(`k8sop-text-${unique}-(\\d+)`, 'g'), (_, index: string) => escaped(strings[Number(index)]))
    .replaceAll('{{', '{{ "{{" }}');
}

function escaped(text: string | undefined): string {
  return JSON.stringify(text).replaceAll(
    /[<\x7f-\x9f\u2028\u2029\ufeff\ufffe\uffff]/g,
    (character) => `\\u${character.charCodeAt(0).toString(16).padStart(4, '0')}`,
  );
}

/** Placeholder for the number `$port` in a `literal`. */
const port = `k8sop-port-${unique}`;

/** A JSON value as an expression. */
function literal(value: unknown): string {
  const json = JSON.stringify(JSON.stringify(value ?? null))
    .replaceAll(releaseNamespace, '" $.Release.Namespace "')
    .replaceAll(`\\"${port}\\"`, '" $port "');
  return `(mustFromJson (print ${json}))`;
}

/** `--set` turns `true` and `5` into a boolean and a number. This quotes every scalar, except the numbers of scheduling rules. */
function asStrings(expression: string): string {
  const quoted = `(regexReplaceAll \`"((?:[^"\\\\]|\\\\.)*)"|(true|false|-?\\d[\\d.e+-]*)\` (toJson ${expression}) \`"$1$2"\`)`;
  return `(mustFromJson (regexReplaceAll \`(},"weight"|"tolerationSeconds"):"(-?\\d+)"\` ${quoted} "$1:$2"))`;
}

const replaced = (name: string, generated: unknown): string =>
  `(ternary ${literal(generated)} .Values.${name} (kindIs "invalid" .Values.${name}))`;
const appended = (name: string, generated: unknown): string =>
  `(concat ${literal(generated ?? [])} (default list .Values.${name}))`;

/** Defines `$parts` (of the image), `$image`, `$labels`, `$strings` (maps of values, with strings only), `$env`, `$hostNetwork` and the ports. */
function variables(workload: Workload): string {
  const { containers, hostNetwork = false } = workload.spec.template.spec;
  const [{ env, ports = [] }] = containers;
  const webhookPort = ports.find(({ name }) => name === 'webhooks')?.containerPort;
  const otherPorts = ports.map(({ containerPort }) => containerPort).filter((other) => other !== webhookPort);
  const { repository, tag, digest } = imageParts(workload);
  return `{{- $parts := ternary .Values.image dict (kindIs "map" .Values.image) }}
{{- $tag := ternary (toJson $parts.tag) $parts.tag (has (kindOf $parts.tag) (list "int64" "float64")) }}
{{- $digest := default (ternary ${JSON.stringify(digest)} "" (empty $tag)) $parts.digest }}
{{- $image := default ${JSON.stringify(repository)} $parts.repository }}
{{- with default ${JSON.stringify(tag)} $tag }}{{ $image = print $image ":" . }}{{ end }}
{{- with $digest }}{{ $image = print $image "@" . }}{{ end }}
{{- if and .Values.image (kindIs "string" .Values.image) }}{{ $image = .Values.image }}{{ end }}
{{- $labels := dict "app.kubernetes.io/instance" .Release.Name "app.kubernetes.io/managed-by" .Release.Service }}
{{- with splitList "@" $image | first | regexFind ":[\\\\w.-]+$" | trimPrefix ":" | trunc 63 | trimAll "-_." }}
{{- $_ := set $labels "app.kubernetes.io/version" . }}
{{- end }}
{{- $strings := dict "env" dict "podAnnotations" dict "serviceAccountAnnotations" dict "monitoringLabels" dict }}
{{- range $name, $map := $strings }}
{{- if kindIs "map" (index $.Values $name) }}
{{- range $key, $value := index $.Values $name }}
{{- if not (kindIs "invalid" $value) }}{{ $_ := set $map $key (ternary $value (toJson $value) (kindIs "string" $value)) }}{{ end }}
{{- end }}
{{- end }}
{{- end }}
{{- $ownEnv := ternary .Values.env list (kindIs "slice" .Values.env) }}
{{- $ownEnv = mustFromJson (regexReplaceAll \`"value":(true|false|-?\\d[\\d.e+-]*)\` (toJson $ownEnv) \`"value":"$1"\`) }}
{{- range $name, $value := $strings.env }}{{ $ownEnv = append $ownEnv (dict "name" $name "value" $value) }}{{ end }}
{{- with .Values.clusterDomain }}{{ $ownEnv = append $ownEnv (dict "name" "K8SOP_CLUSTER_DOMAIN" "value" .) }}{{ end }}
{{- $hostNetwork := ${replaced('hostNetwork', hostNetwork)} }}
{{- $otherPorts := ${literal(otherPorts.map(String))} }}
${webhookPort === undefined ? '' : portVariable(webhookPort)}${mergedEnv(env)}`;
}

/**
 * Defines `$ownNames` and `$env`. The kubelet resolves `$(NAME)` only from earlier variables. So a variable of the values goes before the
 * first generated one that refers to it, and otherwise to the end, where it can refer to all others.
 */
function mergedEnv(generated: unknown): string {
  return `{{- $ownNames := list }}
{{- range $ownEnv }}{{ $ownNames = append $ownNames .name }}{{ end }}
{{- $env := list }}
{{- range $generated := ${literal(generated)} }}
{{- if not (has $generated.name $ownNames) }}
{{- range $own := $ownEnv }}
{{- if contains (print "$(" $own.name ")") (toJson $generated.value) }}
{{- if contains "$(" (toJson $own.value) }}
{{- fail (printf "env %s refers to %s, whose value refers to another variable; set both in a list, with %s first" $generated.name $own.name $own.name) }}
{{- end }}
{{- $env = append $env $own }}
{{- $ownEnv = without $ownEnv $own }}
{{- end }}
{{- end }}
{{- $env = append $env $generated }}
{{- end }}
{{- end }}
{{- $env = concat $env $ownEnv }}
`;
}

/** Defines `$port`: the value `webhookPort`, or the port in the variable that moves the listener. */
function portVariable(generated: number): string {
  return `{{- $port := int (default ${generated} .Values.webhookPort) }}
{{- range $ownEnv }}{{ if eq .name "K8SOP_WEBHOOK_ADDRESS" }}
{{- if $.Values.webhookPort }}{{ fail "env K8SOP_WEBHOOK_ADDRESS and webhookPort exclude each other; set only webhookPort" }}{{ end }}
{{- $port = int (last (splitList ":" (toString .value))) }}
{{- end }}{{ end }}
{{- with .Values.webhookPort }}{{ $ownEnv = append $ownEnv (dict "name" "K8SOP_WEBHOOK_ADDRESS" "value" (print ":" $port)) }}{{ end }}
`;
}

type Fields = Record<string, unknown>;
type Mark = (expression: string) => string;

function marked(object: KubeObject, workload: Workload, mark: Mark): KubeObject {
  const draft = structuredClone(object) as unknown as { metadata: Fields; spec: Fields };
  const markLabels = ({ metadata }: { metadata: Fields }, own = ''): void => {
    const { 'app.kubernetes.io/version': _, ...labels } = (metadata['labels'] ?? {}) as Fields;
    metadata['labels'] = mark(`(mergeOverwrite ${literal(labels)} $labels${own})`);
  };
  markLabels(draft, object.apiVersion.startsWith('monitoring.coreos.com/') ? ' $strings.monitoringLabels' : '');
  if (isCrd(object)) {
    // Uninstalling the operator must not delete all objects of its kinds.
    draft.metadata['annotations'] = { ...object.metadata.annotations, 'helm.sh/resource-policy': 'keep' };
  }
  if (object.kind === 'ServiceAccount') {
    const generated = literal(object.metadata.annotations ?? {});
    draft.metadata['annotations'] = mark(`(mergeOverwrite ${generated} $strings.serviceAccountAnnotations)`);
  }
  const [, service, domain] =
    /^\*\.([^.]+)\.[^.]+\.svc\.(.+)$/.exec(String((draft.spec?.['dnsNames'] as unknown[] | undefined)?.[0])) ?? [];
  if (service !== undefined) {
    const name = `printf "*.${service}.%s.svc.%s" .Release.Namespace (default "${domain}" .Values.clusterDomain)`;
    draft.spec['dnsNames'] = mark(`(list (${name}))`);
  }
  if (object.kind === 'NetworkPolicy' && object.metadata.name === `${workload.metadata.name}-webhooks`) {
    draft.spec['ingress'] = mark(literal([{ ports: [{ port, protocol: 'TCP' }] }]));
  }
  if (object.apiVersion.startsWith('rbac.')) markShard(object, draft, workload, mark);
  if (isWorkload(object)) {
    markNetwork(object, draft.spec, mark);
    markVolume(draft.spec, mark);
    const template = draft.spec['template'] as { metadata: Fields; spec: Fields & { containers: [Fields] } };
    const { metadata, spec: pod } = template;
    const [container] = pod.containers;
    markLabels(template);
    metadata['annotations'] = mark(
      `(mergeOverwrite ${literal(metadata['annotations'] ?? {})} $strings.podAnnotations)`,
    );
    draft.spec['replicas'] = mark(replaced('replicas', object.spec.replicas));
    Object.assign(container, {
      image: mark('$image'),
      imagePullPolicy: mark('$parts.pullPolicy'),
      env: mark('$env'),
      envFrom: mark(appended('envFrom', container['envFrom'])),
      resources: mark(replaced('resources', container['resources'])),
      volumeMounts: mark(appended('extraVolumeMounts', container['volumeMounts'])),
    });
    pod['volumes'] = mark(appended('extraVolumes', pod['volumes']));
    for (const name of ['nodeSelector', 'tolerations', 'affinity', 'imagePullSecrets']) {
      pod[name] = mark(asStrings(replaced(name, pod[name])));
    }
  }
  return draft as unknown as KubeObject;
}

/** A shard renames the roles and bindings that are outside its namespace, and may use an election of its own name. */
function markShard(object: KubeObject, draft: Fields & { metadata: Fields }, workload: Workload, mark: Mark): void {
  if (isElectionRole(object, workload)) {
    const lock = `(print "${object.metadata.name?.endsWith('-raft') ? 'raft-' : ''}" .Values.shard)`;
    const rule = (draft['rules'] as Fields[]).find(({ resourceNames }) => resourceNames !== undefined) ?? {};
    rule['resourceNames'] = mark(
      `(concat ${literal(rule['resourceNames'])} (ternary list (list ${lock}) (empty .Values.shard)) | uniq)`,
    );
  }
  if (object.metadata.name !== workload.metadata.name) return;
  draft.metadata['name'] = mark(`(default "${object.metadata.name}" .Values.shard)`);
  if ('roleRef' in draft) (draft['roleRef'] as Fields)['name'] = draft.metadata['name'];
}

/** The effects of `volumeSize` and `storageClass` on a StatefulSet. */
function markVolume(spec: Fields, mark: Mark): void {
  const claim = (spec as Partial<V1StatefulSetSpec>).volumeClaimTemplates?.[0]?.spec;
  const requests = claim?.resources?.requests;
  if (claim === undefined || requests === undefined) return;
  requests['storage'] = mark(`(default ${literal(requests['storage'])} .Values.volumeSize)`);
  claim.storageClassName = mark(`(default ${literal(claim.storageClassName)} .Values.storageClass)`);
}

/** The effects of `hostNetwork` and `webhookPort` on the workload. */
function markNetwork(workload: Workload, spec: Fields, mark: Mark): void {
  const { spec: pod } = spec['template'] as { spec: Fields & { containers: [Fields] } };
  pod['hostNetwork'] = mark('$hostNetwork');
  pod['dnsPolicy'] = mark('(ternary "ClusterFirstWithHostNet" "" $hostNetwork)');
  const strategy = (spec['strategy'] ?? {}) as { rollingUpdate?: unknown };
  strategy.rollingUpdate &&= mark(
    `(mergeOverwrite ${literal(strategy.rollingUpdate)} (ternary (dict "maxUnavailable" 1) dict $hostNetwork))`,
  );
  const { containers, securityContext: { sysctls: _, ...context } = {} } = workload.spec.template.spec;
  const [{ ports = [] }] = containers;
  if (ports.every(({ name }) => name !== 'webhooks')) return;
  pod.containers[0]['ports'] = mark(
    literal(ports.map((one) => (one.name === 'webhooks' ? { ...one, containerPort: port } : one))),
  );
  const sysctls = [{ name: 'net.ipv4.ip_unprivileged_port_start', value: '0' }];
  pod['securityContext'] = mark(`(ternary ${literal({ ...context, sysctls })} ${literal(context)} (lt $port 1024))`);
}
