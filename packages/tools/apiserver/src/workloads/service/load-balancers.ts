/** Gives services of type LoadBalancer an address. Nothing listens there. */
import type { V1LoadBalancerIngress, V1Service } from '@k8sop/builders/k8s/core/v1';
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Controller } from '../controller.ts';

export const loadBalancers: Controller<'services'> = {
  name: 'service-controller',
  kind: 'services',
  watches: {},
  async reconcile(service, cluster) {
    if (service.spec?.loadBalancerClass !== undefined) return undefined; // another controller handles it
    const ingress = ingressOf(service);
    const known = service.status?.loadBalancer?.ingress ?? [];
    if (sameJson(ingress, known)) return undefined;
    if (ingress.length > 0)
      await cluster.event(service, { reason: 'EnsuredLoadBalancer', message: 'Ensured load balancer' });
    const loadBalancer = ingress.length === 0 ? {} : { ingress };
    await cluster.updateStatus('services', { ...service, status: { ...service.status, loadBalancer } });
    return undefined;
  },
};

/**
 * The external address is derived from the cluster IP: 10.96.1.2 becomes 198.18.1.2, in the range for test networks.
 */
export function ingressOf({ spec, metadata }: V1Service): V1LoadBalancerIngress[] {
  if (spec?.type !== 'LoadBalancer' || metadata.deletionTimestamp !== undefined) return [];
  const [, , third = '0', fourth = '0'] = (spec.clusterIP ?? '').split('.');
  return [{ ip: spec.loadBalancerIP ?? `198.18.${third}.${fourth}`, ipMode: 'VIP' }];
}
