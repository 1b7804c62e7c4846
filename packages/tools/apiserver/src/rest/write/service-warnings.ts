/** Warnings about fields of a Service that have no effect, or are deprecated, in Kubernetes' wording. */
import type { KubeObject } from '../../store/kube-object.ts';
import { objectAt, textAt } from '../../store/read-member.ts';

export function serviceWarnings(service: KubeObject): string[] {
  const spec = objectAt(service, 'spec');
  const [type, balancer] = [textAt(spec, 'type'), textAt(spec, 'loadBalancerIP')];
  const hasOutsideAddresses = Array.isArray(spec['externalIPs']) && spec['externalIPs'].length > 0;
  const isHeadless = spec['clusterIP'] === 'None';
  const isNamed = type === 'ExternalName';
  const found: readonly (readonly [boolean, string])[] = [
    [isHeadless && balancer !== '', 'spec.loadBalancerIP is ignored for headless services'],
    [isHeadless && hasOutsideAddresses, 'spec.externalIPs is ignored for headless services'],
    [isHeadless && spec['sessionAffinity'] !== 'None', 'spec.SessionAffinity is ignored for headless services'],
    [
      hasOutsideAddresses && !isHeadless && !isNamed,
      'spec.externalIPs is deprecated and may no longer be implemented in some clusters',
    ],
    [isNamed && hasOutsideAddresses, 'spec.externalIPs is ignored when spec.type is "ExternalName"'],
    [
      !isNamed && textAt(spec, 'externalName') !== '',
      'spec.externalName is ignored when spec.type is not "ExternalName"',
    ],
    [
      spec['trafficDistribution'] === 'PreferClose',
      'spec.trafficDistribution: "PreferClose" is deprecated; use "PreferSameZone"',
    ],
  ];
  return found.flatMap(([holds, text]) => (holds ? [text] : []));
}
