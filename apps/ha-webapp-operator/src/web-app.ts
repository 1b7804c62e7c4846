import { Conditions, customResource, Type } from '@k8sop/operator';

/** The custom resource: a container image to run, and how many copies. Its status reports the port of its Service. */
export const WebApp = customResource({
  group: 'example.com',
  version: 'v1',
  kind: 'WebApp',
  spec: Type.Object({
    image: Type.String(),
    replicas: Type.Integer({ minimum: 0 }),
  }),
  status: Type.Object({
    image: Type.Optional(Type.String()),
    port: Type.Optional(Type.Integer()),
    conditions: Type.Optional(Conditions()),
  }),
});
