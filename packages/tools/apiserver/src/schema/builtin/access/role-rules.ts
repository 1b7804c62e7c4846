/** rbac.authorization.k8s.io/v1: roles and bindings. */
import { sameJson } from '@k8sop/builders/internal/syntax';
import { textAt } from '../../../store/read-member.ts';
import { pathSegment } from '../../name-rules.ts';
import type { Change } from '../../rules/change-checks.ts';
import { alwaysOneOf, type Check, each, fields, isEmpty, type ObjectCheck, required } from '../../rules/checks.ts';
import type { KindRules, RulesByKind } from '../../rules/kind-rules.ts';
import { segment, subdomain } from '../../rules/text-checks.ts';
import { labelSelector } from '../selector-rules.ts';

const group = 'rbac.authorization.k8s.io';

/** rbac/v1 PolicyRule: resources by group, or URLs that don't belong to a resource. */
function policyRule(isNamespaced: boolean): Check {
  return fields({ verbs: required(undefined, 'verbs must contain at least one value') }, (rule, at) => {
    const urls = rule['nonResourceURLs'];
    const place = at.field('nonResourceURLs');
    if (isEmpty(urls)) {
      required(undefined, 'resource rules must supply at least one api group')(
        rule['apiGroups'],
        at.field('apiGroups'),
      );
      required(undefined, 'resource rules must supply at least one resource')(rule['resources'], at.field('resources'));
      return;
    }
    if (isNamespaced) place.invalid(urls, 'namespaced rules cannot apply to non-resource URLs');
    if (['apiGroups', 'resources', 'resourceNames'].some((name) => !isEmpty(rule[name]))) {
      place.invalid(urls, 'rules cannot apply to both regular resources and non-resource URLs');
    }
  });
}

/** An account without a namespace is in the binding's namespace, which only a RoleBinding has. */
const subject = (isNamespaced: boolean): Check =>
  fields({ name: required() }, (given, at) => {
    const [kind, apiGroup] = [textAt(given, 'kind'), textAt(given, 'apiGroup')];
    if (kind === 'ServiceAccount') {
      subdomain(textAt(given, 'name') || 'a', at.field('name'));
      alwaysOneOf('')(apiGroup, at.field('apiGroup'));
      if (!isNamespaced) required()(given['namespace'], at.field('namespace'));
    } else if (kind === 'User' || kind === 'Group') alwaysOneOf(group)(apiGroup, at.field('apiGroup'));
    else at.field('kind').notSupported(kind, ['ServiceAccount', 'User', 'Group']);
  });

const roleIsFixed: Change = (now, before, at) => {
  if (!sameJson(now['roleRef'], before['roleRef']))
    at.field('roleRef').invalid(now['roleRef'], 'cannot change roleRef');
};

function binding(...kinds: readonly string[]): KindRules {
  const roleRef = fields({ apiGroup: alwaysOneOf(group), kind: alwaysOneOf(...kinds), name: required(segment) });
  return {
    name: pathSegment,
    object: fields({ roleRef, subjects: each(subject(kinds.includes('Role'))) }),
    update: roleIsFixed,
  };
}

const aggregation: ObjectCheck = ({ aggregationRule: rule }, at) => {
  if (rule === undefined) return;
  const selectors = at.field('aggregationRule.clusterRoleSelectors');
  fields({
    clusterRoleSelectors: (list) =>
      required(each(labelSelector), 'at least one clusterRoleSelector required if aggregationRule is non-nil')(
        list,
        selectors,
      ),
  })(rule, at);
};

export const roleRules: RulesByKind = {
  [`${group}/Role`]: { name: pathSegment, object: fields({ rules: each(policyRule(true)) }) },
  [`${group}/ClusterRole`]: { name: pathSegment, object: fields({ rules: each(policyRule(false)) }, aggregation) },
  [`${group}/RoleBinding`]: binding('Role', 'ClusterRole'),
  [`${group}/ClusterRoleBinding`]: binding('ClusterRole'),
};
