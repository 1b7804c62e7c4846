/** The webhooks of a controller's rules: their names, their paths, and the requests that the API server sends to them. */
import { groupOf } from '@k8sop/builders/internal';
import { parseLabelRequirements } from '@k8sop/builders/internal/syntax';
import type { ResourceKind } from '@k8sop/runtime';
import { isDefinedKind } from '@k8sop/runtime/internal';
import type { AdmissionRequest } from './admission-handlers.ts';
import { type AdmissionRule, admissionRule, hasNamespace } from './admission-rule.ts';
import { type Installation, notOwn } from './own-objects.ts';
import { addressesOf, type Match } from './rule-address.ts';
import type { WebhookSpec } from './webhook-needs.ts';
import { defaultingPath, validationPath } from '../webhook-paths.ts';

export interface RuleWebhook extends AdmissionRule {
  /** Such as `validate-2.pods.pods`. It counts the rules of its family, so it may name another rule in the next release. */
  readonly name: string;
  /** The name without its number. */
  readonly family: string;
  /** The path that ends in the name. It labels the rule's metrics, and installed configurations hold it. */
  readonly numberedPath: string;
  readonly address: string;
  /** The path in the configuration: `numberedPath` if a pod can tell the rule from the request alone, otherwise `address`. */
  readonly path: string;
}

const nameLabel = 'kubernetes.io/metadata.name';
/** The namespaces that AKS would exclude itself, if the configuration did not opt out. */
const notOfAks = { key: 'kubernetes.azure.com/managedby', operator: 'NotIn', values: ['aks'] };

/** In the order of the calls that made the rules. */
export function ruleWebhooks(spec: WebhookSpec): readonly RuleWebhook[] {
  const { namespaces, namespaceSelector } = spec;
  const inherited = {
    ...(namespaces.length === 0 ? {} : { namespaces }),
    ...(namespaceSelector === undefined ? {} : { namespaceSelector }),
  };
  const rules = [...rulesOfOwnHandlers(spec), ...(spec.rules ?? [])].map((rule) => ({
    ...withOwnLabels({
      ...rule,
      ...((rule.namespaces ?? rule.namespaceSelector) === undefined && hasNamespace(rule.kind) ? inherited : {}),
    }),
    family: [rule.type, rule.kind.plural, groupOf(rule.kind.apiVersion), spec.name].filter(Boolean).join('.'),
  }));
  return rules.map((rule) => {
    const relatives = rules.filter(({ family }) => family === rule.family);
    const index = relatives.indexOf(rule);
    const name = rule.family.replace('.', `-${index + 1}.`);
    const numberedPath = (rule.type === 'mutate' ? defaultingPath : validationPath) + name;
    const matches = relatives.map((other) => matchOf(other, { name: '', namespace: '' }));
    const address = addressesOf(rule.family, matches)[index] as string;
    const isPlain =
      rule.namespaceSelector === undefined && relatives.every((other) => other === rule || !mayOverlap(rule, other));
    return { ...rule, name, numberedPath, address, path: isPlain ? numberedPath : address };
  });
}

/**
 * The API server matches a `namespaceSelector` only against the new labels of a Namespace, so the request that removes a label would skip
 * the rule. It matches `labels` against the old ones too.
 */
function withOwnLabels(rule: AdmissionRule): AdmissionRule {
  const { namespaceSelector, ...rest } = rule;
  if (rule.kind.namespaced || namespaceSelector === undefined) return rule;
  return { ...rest, labels: [rule.labels, namespaceSelector].filter(Boolean).join() };
}

/** Labels never separate two rules, because an update may replace the labels of one by those of the other. */
function mayOverlap(a: AdmissionRule, b: AdmissionRule): boolean {
  const meet = (left?: readonly string[], right?: readonly string[]): boolean =>
    left === undefined || right === undefined || left.some((item) => right.includes(item));
  return meet(a.on, b.on) && meet(a.namespaces, b.namespaces);
}

/** The namespaces that a rule covers only if it names them. */
export function excludedNamespaces(own: string): readonly string[] {
  return [own, 'kube-system', 'kube-node-lease'];
}

/** `.validate(fn)` of an operator whose kind is not its own. */
function rulesOfOwnHandlers({ kind, labelSelector, validators }: WebhookSpec): readonly AdmissionRule[] {
  if (isDefinedKind(kind) || validators === undefined) return [];
  const options = {
    on: ['CREATE', 'UPDATE'],
    ...(labelSelector === undefined ? {} : { labels: labelSelector }),
  } as const;
  const handler: AdmissionRule['handler'] = async (request: AdmissionRequest<ResourceKind>) =>
    (await Promise.all(validators.map(async (fn) => fn(request)))).flat();
  return [{ ...admissionRule('validate', kind, options, handler), isForSpec: true }];
}

export function matchOf(rule: AdmissionRule, own: Installation): Match {
  const {
    kind,
    on,
    subresources = [],
    labels,
    namespaces,
    namespaceSelector = '',
    failurePolicy,
    timeoutSeconds,
  } = rule;
  const exempt = kind.namespaced ? [notOfAks] : []; // a request for a Namespace can bring the label itself
  const within =
    namespaces === undefined
      ? [{ key: nameLabel, operator: 'NotIn', values: excludedNamespaces(own.namespace) }, ...exempt]
      : [{ key: nameLabel, operator: 'In', values: namespaces }];
  const expression = namespaces === undefined ? undefined : notOwn(kind, own);
  const matchConditions = [
    ...(expression === undefined ? [] : [{ name: 'not-the-operator', expression }]),
    ...(rule.isForSpec === true ? [{ name: 'spec-changed', expression: contentChanged }] : []),
  ];
  return {
    failurePolicy,
    timeoutSeconds,
    matchPolicy: 'Equivalent',
    ...(rule.type === 'mutate' ? { reinvocationPolicy: rule.reinvocationPolicy ?? 'Never' } : {}),
    rules: [
      {
        operations: [...new Set(on)],
        apiGroups: [groupOf(kind.apiVersion)],
        apiVersions: kind.apiVersion.split('/').slice(-1),
        resources: [kind.plural, ...new Set(subresources.map((name) => `${kind.plural}/${name}`))],
      },
    ],
    ...(labels === undefined ? {} : { objectSelector: { matchExpressions: parseLabelRequirements(labels) } }),
    ...(hasNamespace(kind)
      ? { namespaceSelector: { matchExpressions: [...within, ...parseLabelRequirements(namespaceSelector)] } }
      : {}),
    ...(matchConditions.length === 0 ? {} : { matchConditions }),
  };
}

/** CEL: a field other than `metadata` and `status` has changed. A kind without a spec has its content in other fields. */
export const contentChanged: string =
  'oldObject == null || [dyn(object), dyn(oldObject)].exists(o, o.exists(k, ' +
  "!(k in ['metadata', 'status']) && !(k in dyn(object) && k in dyn(oldObject) && dyn(object)[k] == dyn(oldObject)[k])))";
