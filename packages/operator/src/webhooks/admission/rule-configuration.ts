/** The webhooks of a controller's rules: their names, their paths, and the requests that the API server sends to them. */
import { parseLabelRequirements } from '@k8sop/builders/syntax';
import { groupOf } from '../../group-of.ts';
import { type AdmissionRule, admissionRule, hasNamespace } from './admission-rule.ts';
import { withDefaulters } from './defaulting.ts';
import type { WebhookSpec } from '../webhook-needs.ts';
import { isDefinedKind } from '../defined-kind.ts';
import { defaultingPath, validationPath } from '../webhook-paths.ts';

export interface RuleWebhook extends AdmissionRule {
  readonly name: string;
  readonly path: string;
}

/** The name and the namespace of the operator's workload. */
export interface Installation {
  readonly name: string;
  readonly namespace: string;
}

const nameLabel = 'kubernetes.io/metadata.name';
/** The namespaces that AKS would exclude itself, if the configuration did not opt out. */
const notOfAks = { key: 'kubernetes.azure.com/managedby', operator: 'NotIn', values: ['aks'] };

/** A name counts only the rules of its type and kind, so that other rules can come and go during a rolling update. */
export function ruleWebhooks(spec: WebhookSpec): readonly RuleWebhook[] {
  const { namespaces, namespaceSelector } = spec;
  const inherited = {
    ...(namespaces.length === 0 ? {} : { namespaces }),
    ...(namespaceSelector === undefined ? {} : { namespaceSelector }),
  };
  const counts = new Map<string, number>();
  return [...rulesOfOwnHandlers(spec), ...(spec.rules ?? [])].map((rule) => {
    const resource = [rule.kind.plural, groupOf(rule.kind)].filter(Boolean).join('.');
    const count = (counts.get(rule.type + resource) ?? 0) + 1;
    counts.set(rule.type + resource, count);
    const name = `${rule.type}-${count}.${resource}.${spec.name}`;
    const scope = (rule.namespaces ?? rule.namespaceSelector) === undefined ? inherited : {};
    return { ...rule, ...scope, name, path: (rule.type === 'mutate' ? defaultingPath : validationPath) + name };
  });
}

/** `.defaults(fn)` and `.validate(fn)` of an operator whose kind is not its own. */
function rulesOfOwnHandlers({ kind, labelSelector, defaulters, validators }: WebhookSpec): readonly AdmissionRule[] {
  if (isDefinedKind(kind)) return [];
  const options = {
    on: ['CREATE', 'UPDATE'],
    ...(labelSelector === undefined ? {} : { labels: labelSelector }),
  } as const;
  const rule = (type: AdmissionRule['type'], handler: AdmissionRule['handler']): AdmissionRule => ({
    ...admissionRule(type, kind, options, handler),
    isForSpec: true,
  });
  return [
    defaulters &&
      rule('mutate', async (request) => Object.assign(request.object, await withDefaulters(request, defaulters))),
    validators &&
      rule('validate', async (request) => (await Promise.all(validators.map(async (fn) => fn(request)))).flat()),
  ].filter((found) => found !== undefined);
}

/** The fields of a webhook's configuration that select its requests, and that say what happens without a response. */
export function matchOf(rule: RuleWebhook, own: Installation): object {
  const { kind, on, labels, namespaces, namespaceSelector = '', failurePolicy, timeoutSeconds } = rule;
  const within =
    namespaces === undefined
      ? [{ key: nameLabel, operator: 'NotIn', values: [own.namespace, 'kube-system', 'kube-node-lease'] }, notOfAks]
      : [{ key: nameLabel, operator: 'In', values: namespaces }];
  const matchConditions = [
    ...(namespaces !== undefined && kind.namespaced ? [{ name: 'not-the-operator', expression: notOwn(own) }] : []),
    ...(rule.isForSpec === true ? [{ name: 'spec-changed', expression: specChanged }] : []),
  ];
  return {
    failurePolicy,
    timeoutSeconds,
    matchPolicy: 'Equivalent',
    ...(rule.type === 'mutate' ? { reinvocationPolicy: rule.reinvocationPolicy ?? 'Never' } : {}),
    rules: [
      {
        operations: [...new Set(on)],
        apiGroups: [groupOf(kind)],
        apiVersions: [kind.apiVersion.split('/').at(-1)],
        resources: [kind.plural],
      },
    ],
    ...(labels === undefined ? {} : { objectSelector: { matchExpressions: parseLabelRequirements(labels) } }),
    ...(hasNamespace(kind)
      ? { namespaceSelector: { matchExpressions: [...within, ...parseLabelRequirements(namespaceSelector)] } }
      : {}),
    ...(matchConditions.length === 0 ? {} : { matchConditions }),
  };
}

/** CEL. A kind without a spec has its content elsewhere. */
const specChanged = 'oldObject == null || !has(object.spec) || !has(oldObject.spec) || object.spec != oldObject.spec';

/**
 * CEL: the request is not for an object that the operator needs in order to start. A named namespace may be its own, and a chart learns
 * that only when it is installed.
 */
function notOwn({ name, namespace }: Installation): string {
  const generated = "object != null && has(object.metadata.generateName) ? object.metadata.generateName : ''";
  const objectName = `(has(request.name) && request.name != '' ? request.name : ${generated})`;
  return `request.namespace != '${namespace}' || !${objectName}.matches('^(data-)?${name}(-|$)|^raft-|^kube-root-ca[.]crt$')`;
}
