/** The cluster IPs and IP families of a Service, apart from allocation. This server's cluster has IPv4 only. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import type { Place } from '../../schema/rules/place.ts';
import type { JsonValue } from '../../schema/schema-node.ts';
import type { JsonObject } from '../../store/kube-object.ts';
import { objectAt, textAt } from '../../store/read-member.ts';

const texts = (list: JsonValue | undefined): string[] => (Array.isArray(list) ? list.map(String) : []);

/**
 * Old clients know only `clusterIP`, and clients need not send allocated values back. So `clusterIP` and `clusterIPs`
 * are kept in sync, and the stored values fill what is omitted.
 */
export function withSameAddresses(spec: JsonObject, before: JsonObject): JsonObject {
  const [known, old] = [texts(before['clusterIPs']), textAt(before, 'clusterIP')];
  const first = textAt(spec, 'clusterIP') || old;
  let all = texts(spec['clusterIPs']);
  if (all.length === 0) all = first === old && known.length > 0 ? known : first === '' ? [] : [first];
  else if (first !== old && sameJson(all, known)) all = [first];
  return { ...spec, clusterIP: first, clusterIPs: all };
}

/** Defaults `ipFamilies` and `ipFamilyPolicy`, and reports families that this cluster doesn't have. */
export function withFamilies(spec: JsonObject, before: JsonObject, at: Place): JsonObject {
  const policy =
    textAt(spec, 'ipFamilyPolicy') ||
    textAt(before, 'ipFamilyPolicy') ||
    (isHeadlessWithoutSelector(spec) ? 'RequireDualStack' : 'SingleStack');
  const given = texts(spec['ipFamilies']);
  const isReleasing = policy === 'SingleStack' && sameJson(given, texts(before['ipFamilies']));
  const families = isReleasing ? given.slice(0, 1) : given;
  if (policy === 'SingleStack') {
    for (const [name, list] of Object.entries({ clusterIPs: texts(spec['clusterIPs']), ipFamilies: families })) {
      if (list.length < 2) continue;
      const detail = `must be RequireDualStack or PreferDualStack when multiple '${name}' are specified`;
      at.field('ipFamilyPolicy').invalid(policy, detail);
    }
  }
  if (isHeadlessWithoutSelector(spec))
    return { ...spec, ipFamilies: bothFamilies(families, policy), ipFamilyPolicy: policy };
  // Only a Service that was copied from another cluster can have IPv6 already. It keeps it.
  if (texts(before['ipFamilies']).includes('IPv6') && !isHeadlessWithoutSelector(before)) {
    return {
      ...spec,
      ipFamilies: families.length === 0 ? texts(before['ipFamilies']) : families,
      ipFamilyPolicy: policy,
    };
  }
  for (const [index, address] of texts(spec['clusterIPs']).entries()) {
    if (index < families.length || !address.includes(':')) continue;
    at.field('clusterIPs').index(index).invalid(spec['clusterIPs'], 'IPv6 is not configured on this cluster');
  }
  if (policy === 'RequireDualStack') {
    at.field('ipFamilyPolicy').invalid(policy, 'this cluster is not configured for dual-stack services');
  }
  for (const [index, family] of families.entries()) {
    if (family === 'IPv6') at.field('ipFamilies').index(index).invalid(family, 'not configured on this cluster');
  }
  return { ...spec, ipFamilies: families.length === 0 ? ['IPv4'] : families, ipFamilyPolicy: policy };
}

function isHeadlessWithoutSelector(spec: JsonObject): boolean {
  return spec['clusterIP'] === 'None' && Object.keys(objectAt(spec, 'selector')).length === 0;
}

/** A headless Service without a selector can have both families. */
function bothFamilies(given: readonly string[], policy: string): string[] {
  const [first = 'IPv4'] = given;
  if (given.length > 1 || policy === 'SingleStack') return given.length === 0 ? [first] : [...given];
  return [first, first === 'IPv4' ? 'IPv6' : 'IPv4'];
}
