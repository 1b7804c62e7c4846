# A CRD in the style of controller-gen, with two versions, embedded Kubernetes types, and the predecessor's conversion webhook.
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata:
  name: caches.takeover.example.com
spec:
  group: takeover.example.com
  scope: Namespaced
  names: { kind: Cache, listKind: CacheList, plural: caches, singular: cache }
  conversion:
    strategy: Webhook
    webhook:
      conversionReviewVersions: [v1]
      clientConfig:
        service: { namespace: cache-system, name: cache-webhook-service, path: /convert }
  versions:
    - name: v1alpha1
      served: true
      storage: false
      subresources: { status: {} }
      schema: &schema
        openAPIV3Schema:
          type: object
          properties:
            spec:
              type: object
              required: [image]
              properties:
                image: { type: string }
                resources:
                  type: object
                  properties:
                    limits: &quantities
                      type: object
                      additionalProperties:
                        anyOf: [{ type: integer }, { type: string }]
                        pattern: ^(\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\+|-)?(([0-9]+(\.[0-9]*)?)|(\.[0-9]+))))?$
                        x-kubernetes-int-or-string: true
                    requests: *quantities
                tolerations:
                  type: array
                  items:
                    type: object
                    properties:
                      effect: { type: string }
                      key: { type: string }
                      operator: { type: string }
                      tolerationSeconds: { type: integer, format: int64 }
                      value: { type: string }
            status:
              type: object
              properties:
                conditions:
                  type: array
                  items:
                    type: object
                    required: [lastTransitionTime, message, reason, status, type]
                    properties:
                      lastTransitionTime: { type: string, format: date-time }
                      message: { type: string }
                      observedGeneration: { type: integer, format: int64 }
                      reason: { type: string }
                      status: { type: string, enum: ["True", "False", Unknown] }
                      type: { type: string }
    - name: v1
      served: true
      storage: true
      subresources: { status: {} }
      schema: *schema
