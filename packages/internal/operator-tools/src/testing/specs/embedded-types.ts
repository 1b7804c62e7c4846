/** Recognizes the Kubernetes types that a schema embeds, and has values for them that Kubernetes accepts. Pure. */
import { BuiltIn, type StructuralSchema } from '@k8sop/builders/crd';
import {
  CronJob,
  Deployment,
  HorizontalPodAutoscaler,
  Ingress,
  NetworkPolicy,
  Service,
  StatefulSet,
} from '@k8sop/builders/kinds';

const anotherPool = { matchExpressions: [{ key: 'example.com/pool', operator: 'In', values: ['other'] }] };

/** Each is tried for every object whose schema has its fields. No node has 1,000 CPUs, or the label of `anotherPool`. */
export const typicalObjects: readonly object[] = [
  { requests: { cpu: '50m' } },
  { requests: { cpu: '1000' } },
  { key: 'example.com/dedicated', operator: 'Exists', effect: 'NoSchedule' },
  { nodeAffinity: { preferredDuringSchedulingIgnoredDuringExecution: [{ weight: 1, preference: anotherPool }] } },
  { nodeAffinity: { requiredDuringSchedulingIgnoredDuringExecution: { nodeSelectorTerms: [anotherPool] } } },
  { maxSkew: 1, topologyKey: 'kubernetes.io/hostname', whenUnsatisfiable: 'ScheduleAnyway' },
  { runAsUser: 1001 },
  { name: 'extra', value: 'on' },
  { name: 'extra', emptyDir: {} },
  { name: 'extra', image: 'extra:1' },
  { matchLabels: { extra: 'on' } },
  { tcpSocket: { port: 8080 } },
  { accessModes: ['ReadWriteOnce'], resources: { requests: { storage: '1Gi' } } },
];

/** Smaller types, such as `{ name, value }`, are also common among an author's own. */
const minFields = 3;
const smallTypes = [
  'limits,requests',
  'localhostProfile,type',
  'matchExpressions,matchLabels',
  'metadata,spec',
  'rollingUpdate,type',
  'whenDeleted,whenScaled',
];
let signatures: ReadonlySet<string> | undefined;

/** Whether `schema` has exactly the fields of a Kubernetes type, or is a whole object. */
export function isEmbedded(schema: StructuralSchema): boolean {
  const kinds = [CronJob, Deployment, HorizontalPodAutoscaler, Ingress, NetworkPolicy, Service, StatefulSet];
  signatures ??= new Set([
    ...smallTypes,
    ...kinds.flatMap((kind) => signaturesIn(BuiltIn<unknown>(kind) as StructuralSchema)),
  ]);
  return schema['x-kubernetes-embedded-resource'] === true || signatures.has(signatureOf(schema));
}

function signaturesIn(schema: StructuralSchema): readonly string[] {
  const fields = Object.values(schema.properties ?? {});
  const inner = schema.items === undefined ? fields : [schema.items];
  return [...(fields.length >= minFields ? [signatureOf(schema)] : []), ...inner.flatMap(signaturesIn)];
}

function signatureOf({ properties = {} }: StructuralSchema): string {
  return Object.keys(properties).sort().join();
}
