import { type KindWithCrd, type KubeObject, kindWithCrd } from '@k8sop/builders/kinds';

/** A string such as '1Gi', or an integer. Only `any` accepts both and fits Kubernetes' types, which declare a string. */
type Quantity = any;

/** A Cache of takeover.example.com. */
export interface CacheV1alpha1 extends KubeObject {
  readonly apiVersion: 'takeover.example.com/v1alpha1';
  readonly kind: 'Cache';
  spec?: {
    image: string;
    resources?: {
      limits?: Record<string, Quantity>;
      requests?: Record<string, Quantity>;
    };
    tolerations?: {
      effect?: string;
      key?: string;
      operator?: string;
      tolerationSeconds?: number;
      value?: string;
    }[];
  };
  status?: {
    conditions?: {
      lastTransitionTime: string;
      message: string;
      observedGeneration?: number;
      reason: string;
      status: 'True' | 'False' | 'Unknown';
      type: string;
    }[];
  };
}

/** A Cache of takeover.example.com. */
export interface Cache extends KubeObject {
  readonly apiVersion: 'takeover.example.com/v1';
  readonly kind: 'Cache';
  spec?: {
    image: string;
    resources?: {
      limits?: Record<string, Quantity>;
      requests?: Record<string, Quantity>;
    };
    tolerations?: {
      effect?: string;
      key?: string;
      operator?: string;
      tolerationSeconds?: number;
      value?: string;
    }[];
  };
  status?: {
    conditions?: {
      lastTransitionTime: string;
      message: string;
      observedGeneration?: number;
      reason: string;
      status: 'True' | 'False' | 'Unknown';
      type: string;
    }[];
  };
}

const cachesCrd = {
  apiVersion: 'apiextensions.k8s.io/v1',
  kind: 'CustomResourceDefinition',
  metadata: { name: 'caches.takeover.example.com' },
  spec: {
    group: 'takeover.example.com',
    scope: 'Namespaced',
    names: { kind: 'Cache', listKind: 'CacheList', plural: 'caches', singular: 'cache' },
    conversion: {
      strategy: 'Webhook',
      webhook: {
        conversionReviewVersions: ['v1'],
        clientConfig: {
          service: { namespace: 'cache-system', name: 'cache-webhook-service', path: '/convert' },
        },
      },
    },
    versions: [
      {
        name: 'v1alpha1',
        served: true,
        storage: false,
        subresources: { status: {} },
        schema: {
          openAPIV3Schema: {
            type: 'object',
            properties: {
              spec: {
                type: 'object',
                required: ['image'],
                properties: {
                  image: { type: 'string' },
                  resources: {
                    type: 'object',
                    properties: {
                      limits: {
                        type: 'object',
                        additionalProperties: {
                          anyOf: [{ type: 'integer' }, { type: 'string' }],
                          pattern: '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$',
                          'x-kubernetes-int-or-string': true,
                        },
                      },
                      requests: {
                        type: 'object',
                        additionalProperties: {
                          anyOf: [{ type: 'integer' }, { type: 'string' }],
                          pattern: '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$',
                          'x-kubernetes-int-or-string': true,
                        },
                      },
                    },
                  },
                  tolerations: {
                    type: 'array',
                    items: {
                      type: 'object',
                      properties: {
                        effect: { type: 'string' },
                        key: { type: 'string' },
                        operator: { type: 'string' },
                        tolerationSeconds: { type: 'integer', format: 'int64' },
                        value: { type: 'string' },
                      },
                    },
                  },
                },
              },
              status: {
                type: 'object',
                properties: {
                  conditions: {
                    type: 'array',
                    items: {
                      type: 'object',
                      required: ['lastTransitionTime', 'message', 'reason', 'status', 'type'],
                      properties: {
                        lastTransitionTime: { type: 'string', format: 'date-time' },
                        message: { type: 'string' },
                        observedGeneration: { type: 'integer', format: 'int64' },
                        reason: { type: 'string' },
                        status: { type: 'string', enum: ['True', 'False', 'Unknown'] },
                        type: { type: 'string' },
                      },
                    },
                  },
                },
              },
            },
          },
        },
      },
      {
        name: 'v1',
        served: true,
        storage: true,
        subresources: { status: {} },
        schema: {
          openAPIV3Schema: {
            type: 'object',
            properties: {
              spec: {
                type: 'object',
                required: ['image'],
                properties: {
                  image: { type: 'string' },
                  resources: {
                    type: 'object',
                    properties: {
                      limits: {
                        type: 'object',
                        additionalProperties: {
                          anyOf: [{ type: 'integer' }, { type: 'string' }],
                          pattern: '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$',
                          'x-kubernetes-int-or-string': true,
                        },
                      },
                      requests: {
                        type: 'object',
                        additionalProperties: {
                          anyOf: [{ type: 'integer' }, { type: 'string' }],
                          pattern: '^(\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))(([KMGTPE]i)|[numkMGTPE]|([eE](\\+|-)?(([0-9]+(\\.[0-9]*)?)|(\\.[0-9]+))))?$',
                          'x-kubernetes-int-or-string': true,
                        },
                      },
                    },
                  },
                  tolerations: {
                    type: 'array',
                    items: {
                      type: 'object',
                      properties: {
                        effect: { type: 'string' },
                        key: { type: 'string' },
                        operator: { type: 'string' },
                        tolerationSeconds: { type: 'integer', format: 'int64' },
                        value: { type: 'string' },
                      },
                    },
                  },
                },
              },
              status: {
                type: 'object',
                properties: {
                  conditions: {
                    type: 'array',
                    items: {
                      type: 'object',
                      required: ['lastTransitionTime', 'message', 'reason', 'status', 'type'],
                      properties: {
                        lastTransitionTime: { type: 'string', format: 'date-time' },
                        message: { type: 'string' },
                        observedGeneration: { type: 'integer', format: 'int64' },
                        reason: { type: 'string' },
                        status: { type: 'string', enum: ['True', 'False', 'Unknown'] },
                        type: { type: 'string' },
                      },
                    },
                  },
                },
              },
            },
          },
        },
      },
    ],
  },
};
export const CacheV1alpha1: KindWithCrd<CacheV1alpha1> = kindWithCrd(cachesCrd, 'v1alpha1');
export const Cache: KindWithCrd<Cache> = kindWithCrd(cachesCrd, 'v1');
