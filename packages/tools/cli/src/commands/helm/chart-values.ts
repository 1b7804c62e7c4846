/** The values of a chart: one table, from which `values.yaml` and `values.schema.json` are written. */

/** Every value may be null, which selects the chart's default. */
const optional = (types: readonly string[], more: object = {}): object => ({ type: [...types, 'null'], ...more });
const listOf = (...required: readonly string[]): { items: object } => ({
  items: { type: 'object', ...(required.length === 0 ? {} : { required }) },
});
/** `--set` turns `8080` and `true` into a number and a boolean; the template turns them back. */
const scalars = { additionalProperties: optional(['string', 'number', 'boolean']) };

const image = {
  additionalProperties: false,
  properties: {
    repository: optional(['string']),
    tag: optional(['string', 'integer']),
    digest: optional(['string']),
    pullPolicy: { enum: ['Always', 'IfNotPresent', 'Never', null] },
  },
};

const values: Readonly<Record<string, readonly [description: string, schema: object]>> = {
  image: ['a string, or { repository, tag, digest, pullPolicy }', optional(['string', 'object'], image)],
  replicas: ['more than 1 needs .withLeaderElection()', optional(['integer'], { minimum: 0 })],
  env: [
    'such as { LOG_FORMAT: json }, or a list as in a container',
    optional(['object', 'array'], { ...scalars, ...listOf('name') }),
  ],
  envFrom: ['such as [{ secretRef: { name: registry } }]', optional(['array'], listOf())],
  resources: ["such as { requests: { cpu: 250m } }; replaces the chart's", optional(['object'])],
  nodeSelector: ["such as { disk: fast }; replaces the chart's", optional(['object'], scalars)],
  tolerations: ["as in a pod; replaces the chart's", optional(['array'], listOf())],
  affinity: ["as in a pod; replaces the chart's", optional(['object'])],
  imagePullSecrets: ["such as [{ name: registry }]; replaces the chart's", optional(['array'], listOf())],
  podAnnotations: ['such as { example.com/team: storage }', optional(['object'], scalars)],
  serviceAccountAnnotations: ['such as { eks.amazonaws.com/role-arn: ROLE }', optional(['object'], scalars)],
  extraVolumes: ['such as [{ name: scratch, emptyDir: {} }]', optional(['array'], listOf('name'))],
  extraVolumeMounts: ['such as [{ name: scratch, mountPath: /tmp }]', optional(['array'], listOf('name', 'mountPath'))],
  hostNetwork: ["true runs the pods in their node's network", optional(['boolean'])],
  webhookPort: ['with webhooks: such as 10250', optional(['integer'], { minimum: 1, maximum: 65_535 })],
  crds: ['false leaves the CRDs to another release', optional(['boolean'])],
  shard: [
    'for a further release: names its RBAC objects, and permits the leader election that your code names so, such as sites-b',
    optional(['string'], { pattern: '^([a-z0-9]([-a-z0-9.]*[a-z0-9])?)?$' }),
  ],
  clusterDomain: ["with RaftConfig: the cluster's DNS domain", optional(['string'], { pattern: '^[a-z0-9.-]*$' })],
  volumeSize: ["with RaftConfig: the size of each replica's volume, such as 2Gi", optional(['string'])],
  storageClass: ['with RaftConfig: the StorageClass of the volumes', optional(['string'])],
  monitoringLabels: ['with --monitoring: such as { release: prometheus }', optional(['object'], scalars)],
};

export const valuesFile: string = `# Set values here, in your own file (-f), or with --set. An empty value selects the chart's default.
# k8sop writes this file once and never overwrites it. values.schema.json lists the current values.
${Object.entries(values)
  .map(([name, [description]]) => `${name}: # ${description}\n`)
  .join('')}`;

/** Rejects every other key by name. A parent chart passes `global` down, and often `enabled`. */
export function valuesSchema(ownValues: readonly string[]): object {
  const unchecked = ['global', 'enabled', ...ownValues].map((name) => [name, {}]);
  const known = Object.entries(values).map(([name, [description, schema]]) => [name, { description, ...schema }]);
  return {
    $schema: 'http://json-schema.org/draft-07/schema#',
    type: 'object',
    additionalProperties: false,
    properties: Object.fromEntries([...unchecked, ...known]),
  };
}
