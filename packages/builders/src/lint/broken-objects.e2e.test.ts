import { describe, expect, it } from 'vitest';
import { parseAllDocuments } from 'yaml';
import type { KubeObject } from '../kinds/kind.ts';
import { lintObjects } from './lint-objects.ts';

const bundle = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: { name: shops.example.com }
spec:
  group: example.com
  scope: Namespaced
  names: { plural: shops, singular: shop, kind: Shop, listKind: ShopList, shortNames: [sh], categories: [all] }
  conversion:
    strategy: Webhook
    webhook: { conversionReviewVersions: [v1], clientConfig: { service: { name: shop, namespace: default, path: /convert } } }
  versions:
    - name: v1
      served: true
      storage: true
      deprecated: true
      deprecationWarning: use v2
      additionalPrinterColumns: [{ name: Image, type: string, jsonPath: .spec.image }]
      selectableFields: [{ jsonPath: .spec.image }]
      subresources:
        status: {}
        scale: { specReplicasPath: .spec.replicas, statusReplicasPath: .status.replicas, labelSelectorPath: .status.selector }
      schema:
        openAPIV3Schema:
          type: object
          properties:
            status: { type: object, properties: { replicas: { type: integer }, selector: { type: string } } }
            spec:
              type: object
              required: [image]
              x-kubernetes-validations: [{ rule: self.image != "", message: empty, fieldPath: .image }]
              properties:
                image: { type: string, enum: [nginx], pattern: '^n', maxLength: 99, default: nginx }
                replicas: { type: integer, maximum: 9, multipleOf: 1, nullable: true }
                hosts:
                  type: array
                  maxItems: 3
                  items: { type: object, required: [name], properties: { name: { type: string } } }
                  x-kubernetes-list-type: map
                  x-kubernetes-list-map-keys: [name]
                notes: { type: object, additionalProperties: { type: string } }
                port:
                  x-kubernetes-int-or-string: true
                  anyOf: [{ type: integer }, { type: string }]
                  allOf: [{ not: { pattern: x } }]
---
apiVersion: example.com/v1
kind: Shop
metadata: { name: books, labels: { app: books } }
spec: { image: nginx, replicas: 1, hosts: [{ name: a }], notes: { a: b }, port: 80 }
---
apiVersion: apps/v1
kind: StatefulSet
metadata: { name: web, labels: { app: web } }
spec:
  serviceName: web
  selector: { matchLabels: { app: web }, matchExpressions: [{ key: app, operator: In, values: [web] }] }
  volumeClaimTemplates: [{ metadata: { name: data }, spec: { resources: { requests: { storage: 1Gi } } } }]
  template:
    metadata: { labels: { app: web } }
    spec:
      serviceAccountName: web
      imagePullSecrets: [{ name: registry }]
      securityContext: { runAsNonRoot: true, seccompProfile: { type: RuntimeDefault } }
      volumes: [{ name: config, configMap: { name: web } }, { name: keys, projected: { sources: [{ secret: { name: web } }] } }]
      initContainers: [{ name: wait, image: 'busybox:1' }]
      containers:
        - name: web
          image: nginx:1
          env: [{ name: A, value: $(B) }, { name: B, valueFrom: { secretKeyRef: { name: web, key: b } } }]
          envFrom: [{ configMapRef: { name: web } }]
          ports: [{ name: http, containerPort: 80 }]
          resources: { requests: { cpu: 100m } }
          readinessProbe: { httpGet: { port: http } }
          volumeMounts: [{ name: config, mountPath: /config }]
---
apiVersion: v1
kind: Service
metadata: { name: web }
spec: { selector: { app: web }, ports: [{ name: http, port: 80, targetPort: http }] }
---
apiVersion: networking.k8s.io/v1
kind: Ingress
metadata: { name: web }
spec:
  tls: [{ hosts: [example.com], secretName: web }]
  rules: [{ host: example.com, http: { paths: [{ path: /, pathType: Prefix, backend: { service: { name: web, port: { name: http } } } }] } }]
---
apiVersion: autoscaling/v2
kind: HorizontalPodAutoscaler
metadata: { name: web }
spec:
  scaleTargetRef: { apiVersion: apps/v1, kind: StatefulSet, name: web }
  minReplicas: 1
  maxReplicas: 3
  metrics: [{ type: Resource, resource: { name: cpu, target: { type: Utilization, averageUtilization: 50 } } }]
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata: { name: web }
spec: { minAvailable: 1, selector: { matchLabels: { app: web } } }
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: { name: web }
spec: { podSelector: { matchLabels: { app: web } }, policyTypes: [Ingress], ingress: [{ from: [{ podSelector: {} }] }] }
---
apiVersion: rbac.authorization.k8s.io/v1
kind: RoleBinding
metadata: { name: web }
roleRef: { apiGroup: rbac.authorization.k8s.io, kind: Role, name: web }
subjects: [{ kind: ServiceAccount, name: web, namespace: default }]
`;

const objects = parseAllDocuments(bundle).map((document) => document.toJS() as KubeObject);

describe('reports problems, and never throws, for any value in any field:', () => {
  it.each(objects.map((object, index) => [object.kind, index] as const))('%s', (_, index) => {
    const thrown: string[] = [];
    for (const path of pathsIn(objects[index])) {
      for (const value of [null, '', 'text', 0, false, {}, []]) {
        const changed = structuredClone(objects);
        write(changed[index], path, value);
        try {
          const skipped = lintObjects(changed).filter(({ rule }) => rule === 'not-checked');
          thrown.push(...skipped.map(({ message }) => `${path.join('.')} ${JSON.stringify(value)}: ${message}`));
        } catch (error) {
          thrown.push(`${path.join('.')} ${JSON.stringify(value)}: ${String(error)}`);
        }
      }
    }
    expect(thrown).toEqual([]);
  });
});

/** Paths to all values, except the object's identity. */
function pathsIn(value: unknown, path: readonly string[] = []): (readonly string[])[] {
  if (path.length === 1 && ['apiVersion', 'kind', 'metadata'].includes(path[0] ?? '')) return [];
  const inner = Object.entries(Object(value) as object).flatMap(([key, child]) =>
    typeof value === 'string' ? [] : pathsIn(child, [...path, key]),
  );
  return path.length === 0 ? inner : [path, ...inner];
}

function write(object: unknown, path: readonly string[], value: unknown): void {
  const parent = path.slice(0, -1).reduce((at, key) => (at as Record<string, unknown>)[key], object);
  (parent as Record<string, unknown>)[path.at(-1) ?? ''] = value;
}
