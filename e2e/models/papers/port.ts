/** A published bug of another operator, written again as a small k8sop operator. */
import { Container, StatefulSet } from '@k8sop/builders';

export interface Port {
  /** The page that describes the original. */
  readonly report: string;
  readonly bug: string;
  /** Checks the faulty operator or its corrected twin, both in the same way. Rejects, or returns fields without effect, on a finding. */
  check(isFixed: boolean): Promise<object>;
}

export const example = { group: 'example.com', version: 'v1', kind: 'Db' } as const;

export function servers(replicas = 1, image = 'db:1') {
  return new StatefulSet('db').serviceName('db').replicas(replicas).container(new Container('db', image));
}

export function claimTemplate(storage = '1Gi', more: { storageClassName?: string; accessModes?: string[] } = {}) {
  const spec = { accessModes: ['ReadWriteOnce'], resources: { requests: { storage } }, ...more };
  return { spec: { volumeClaimTemplates: [{ metadata: { name: 'data' }, spec }] } };
}
