import { type KubeClient, type KubeObject, StatusError } from '@k8sop/runtime';

/** An API server with two objects: the membership ConfigMap and a StatefulSet. */
export class TwoObjects {
  record: KubeObject | undefined;
  set: object | undefined;
  down = false;

  readonly client: KubeClient = {
    get: async ({ plural }: { readonly plural: string }) => {
      if (this.down) throw new Error('connection refused');
      return plural === 'configmaps' ? this.record : this.set;
    },
    create: async (_kind: unknown, object: KubeObject) => {
      if (this.record !== undefined) throw new StatusError('exists', { code: 409, reason: 'AlreadyExists' });
      this.record = {
        ...object,
        metadata: { ...object.metadata, resourceVersion: '1', creationTimestamp: '2026-01-02T00:00:00Z' },
      };
      return { object: this.record };
    },
    jsonPatch: async (_kind: unknown, _key: unknown, [test, replace]: readonly { readonly value: string }[]) => {
      const metadata = this.record?.metadata;
      if (test?.value !== metadata?.resourceVersion)
        throw new StatusError('changed', { code: 409, reason: 'Conflict' });
      const resourceVersion = `${Number(metadata?.resourceVersion) + 1}`;
      const changed = { metadata: { ...metadata, resourceVersion }, data: { 'record.json': replace?.value } };
      this.record = { ...this.record, ...changed } as unknown as KubeObject;
      return { object: this.record };
    },
  } as unknown as KubeClient;
}
