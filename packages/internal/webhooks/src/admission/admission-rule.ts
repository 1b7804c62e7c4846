/** A handler for any kind, with the requests that it receives: the arguments of `.mutate()` and `.validate(kind, …)`. */
import { isDnsLabel, parseLabelRequirements } from '@k8sop/builders/internal/syntax';
import type { V1LabelSelector } from '@k8sop/builders/k8s/meta/v1';
import {
  type AnyKind,
  type Duration,
  type ObjectOf,
  type ReadonlyObject,
  type ResourceKind,
  RuntimeError,
} from '@k8sop/runtime';
import { parseDuration, parseLabelSelector, withSelectorTexts } from '@k8sop/runtime/internal';
import type { AdmissionRequest, Findings, RequestFinding } from './admission-handlers.ts';

/** An operation on an object, as admission names it. A patch or an apply is a CREATE or an UPDATE. */
export type Operation = 'CREATE' | 'UPDATE' | 'DELETE';

/** A subresource whose requests carry the whole object. */
export type Subresource = 'status' | 'ephemeralcontainers' | 'resize' | 'approval' | 'finalize';

/** Selects the requests of a webhook. The selectors go into its configuration, so other requests never reach the operator. */
export interface WebhookOptions<On extends Operation = Operation> {
  /** The operations to intercept. */
  readonly on: readonly On[];
  /**
   * Also intercepts the updates of these subresources, such as `ephemeralcontainers`, which `kubectl debug` writes. `on` must list
   * `UPDATE`. @default `ephemeralcontainers` and `resize` for a validator of Pod updates, otherwise none
   */
  readonly subresources?: readonly Subresource[];
  /** Label selector of the objects, such as `'inject=true'` or `{ matchLabels: { inject: 'true' } }`. An update matches if its old or its new object does. @default all */
  readonly labels?: string | V1LabelSelector;
  /**
   * Only objects in these namespaces. This is the only way to include `kube-system`, `kube-node-lease`, the operator's own namespace,
   * or the objects in a namespace with the label `kubernetes.azure.com/managedby=aks`.
   * @default those of `.namespaces()` or `.namespaceSelector()`, otherwise all except the namespaces just named
   */
  readonly namespaces?: readonly string[];
  /** Label selector of the objects' namespaces, such as `'team=shop'`. @default as for `namespaces` */
  readonly namespaceSelector?: string | V1LabelSelector;
  /**
   * Whether a request is denied or admitted unchanged if the operator is down, or if the handler throws or times out.
   * @default 'Fail'
   */
  readonly failurePolicy?: 'Fail' | 'Ignore';
  /** How long the API server waits: whole seconds from 1 to 30. The handler's signal aborts after 80 % of it. @default '10s' */
  readonly timeout?: Duration;
}

/** The options of `.mutate()`. */
export interface MutateOptions<On extends Operation = 'CREATE' | 'UPDATE'> extends WebhookOptions<On> {
  /** While the operator is down, and if the handler throws or times out, `Fail` denies the request. `Ignore` admits it unchanged. */
  readonly failurePolicy: 'Fail' | 'Ignore';
  /** `IfNeeded`: the API server calls the handler again if a later webhook has changed the object. @default 'Never' */
  readonly reinvocationPolicy?: 'Never' | 'IfNeeded';
}

/** The API server always sends the `spec` of a built-in kind, although manifests may omit it. */
type Sent<T> = T extends { readonly apiVersion: `${string}.${string}` }
  ? T extends { readonly apiVersion: `${string}.k8s.io/${string}` }
    ? WithSpec<T>
    : T
  : WithSpec<T>;
type WithSpec<T> = Omit<T, 'spec'> & Required<Pick<T, Extract<keyof T, 'spec'>>>;

type Writable<T> = T extends object ? { -readonly [P in keyof T]: Writable<T[P]> } : T;

/** The object of a request to `.mutate()`: a copy to edit in place. */
export type Draft<K extends AnyKind> = Writable<Sent<ObjectOf<K>>>;

type Seen<K extends AnyKind> = Sent<ReadonlyObject<K>>;

/** The argument of a handler. A create has no `previous`, and a delete no `object`; `operation` distinguishes them. */
export type WebhookRequest<K extends AnyKind, On extends Operation, Next = Seen<K>> = Pick<
  AdmissionRequest<K>,
  'user' | 'cache' | 'signal'
> & {
  /** The subresource that the client updates; undefined for a write to the object itself. */
  readonly subresource?: Subresource | undefined;
} & {
    CREATE: { readonly operation: 'CREATE'; readonly object: Next; readonly previous: undefined };
    UPDATE: { readonly operation: 'UPDATE'; readonly object: Next; readonly previous: Seen<K> };
    DELETE: { readonly operation: 'DELETE'; readonly previous: Seen<K> } & ([On] extends ['DELETE']
      ? unknown
      : { readonly object: undefined });
  }[On];

/** Edits `object` in place. Must be idempotent and have no side effects: dry runs call it, too. */
export type Mutator<K extends AnyKind, On extends Operation = 'CREATE' | 'UPDATE'> = (
  request: WebhookRequest<K, On, Draft<K>>,
) => void | Promise<void>;

/** Returns nothing to admit the request. Must have no side effects: dry runs call it, too. */
export type RequestValidator<K extends AnyKind, On extends Operation = Operation> = (
  request: WebhookRequest<K, On>,
) => Findings<RequestFinding> | Promise<Findings<RequestFinding>>;

export interface AdmissionRule extends Omit<MutateOptions<Operation>, 'timeout'> {
  readonly type: 'mutate' | 'validate';
  readonly kind: AnyKind;
  readonly labels?: string;
  readonly namespaceSelector?: string;
  readonly failurePolicy: 'Fail' | 'Ignore';
  readonly timeoutSeconds: number;
  /** Skips the updates that change only `metadata` or `status`. */
  readonly isForSpec?: boolean;
  readonly handler: (request: AdmissionRequest<ResourceKind>) => unknown;
}

const optionNames = ['on', 'subresources', 'labels', 'namespaces', 'namespaceSelector', 'failurePolicy', 'timeout'];

/** By the kind's `apiVersion` and name, besides `status`. */
const furtherSubresources: Readonly<Record<string, readonly Subresource[]>> = {
  'v1/Pod': ['ephemeralcontainers', 'resize'],
  'v1/Namespace': ['finalize'],
  'certificates.k8s.io/v1/CertificateSigningRequest': ['approval'],
};

/** @throws RuntimeError `OPTION_INVALID` naming the option and its fix. */
export function admissionRule(
  type: AdmissionRule['type'],
  kind: AnyKind,
  options: WebhookOptions & Partial<MutateOptions<Operation>>,
  handler: unknown,
): AdmissionRule {
  if (typeof kind?.plural !== 'string' || typeof options !== 'object' || !options || typeof handler !== 'function') {
    const example = `.${type}(Pod, { on: ['CREATE'], failurePolicy: 'Fail' }, ({ object }) => { … })`;
    throw new RuntimeError('OPTION_INVALID', `.${type}(): pass a kind, options and a function, as in ${example}`);
  }
  const check = (name: string, isValid: boolean, rule: string): void => {
    if (isValid) return;
    const value = JSON.stringify(options[name as keyof typeof options]);
    throw new RuntimeError('OPTION_INVALID', `.${type}(${kind.kind}): ${name} ${value} ${rule}`);
  };
  const isListOf = (list: unknown, test: (item: string) => boolean): boolean =>
    Array.isArray(list) && list.length > 0 && list.every((item) => typeof item === 'string' && test(item));
  const isMutation = type === 'mutate';
  const known = isMutation ? [...optionNames, 'reinvocationPolicy'] : optionNames;
  for (const name of Object.keys(options))
    check(name, known.includes(name), `is not an option; use ${known.join(', ')}`);

  const selectors = ['labels', 'namespaceSelector'] as const;
  const place = { call: `.${type}(${kind.kind})`, kind: kind.kind };
  const { timeout = '10s', failurePolicy = 'Fail', ...rest } = withSelectorTexts(options, selectors, place);
  const { on, subresources = [], namespaces, reinvocationPolicy = 'Never' } = rest;
  const operations = isMutation ? ['CREATE', 'UPDATE'] : ['CREATE', 'UPDATE', 'DELETE'];
  check(
    'on',
    isListOf(on, (operation) => operations.includes(operation)),
    `must list some of ${operations.join(', ')}`,
  );
  const whole = ['status', ...(furtherSubresources[`${kind.apiVersion}/${kind.kind}`] ?? [])];
  check(
    'subresources',
    Array.isArray(subresources) && subresources.every((name) => whole.includes(name)),
    `may list ${whole.join(', ')}, whose requests carry a ${kind.kind}`,
  );
  check('subresources', subresources.length === 0 || on.includes('UPDATE'), 'are only updated; add UPDATE to on');
  check('namespaces', namespaces === undefined || isListOf(namespaces, isDnsLabel), 'must list names of namespaces');
  for (const name of selectors) {
    check(
      name,
      rest[name] === undefined || isSelector(rest[name]),
      "must be a selector that is not empty and has no < or >, as in 'app=web'",
    );
  }
  for (const name of ['namespaces', 'namespaceSelector'] as const) {
    check(name, options[name] === undefined || hasNamespace(kind), 'has no effect on a cluster-scoped kind; omit it');
  }
  if (isMutation && options.failurePolicy === undefined) {
    const choice =
      "'Fail' denies the selected requests while the operator is down, also for the pods of a network plugin; 'Ignore' stores them unchanged";
    throw new RuntimeError('OPTION_INVALID', `.mutate(${kind.kind}) needs a failurePolicy: ${choice}`);
  }
  check('failurePolicy', ['Fail', 'Ignore'].includes(failurePolicy), "must be 'Fail' or 'Ignore'");
  check('reinvocationPolicy', ['Never', 'IfNeeded'].includes(reinvocationPolicy), "must be 'Never' or 'IfNeeded'");
  const timeoutSeconds = parseDuration(timeout, `.${type}(${kind.kind}): timeout`) / 1_000;
  const isInRange = Number.isInteger(timeoutSeconds) && timeoutSeconds >= 1 && timeoutSeconds <= 30;
  check('timeout', isInRange, "must be whole seconds from '1s' to '30s'");
  // Subresources change a pod's spec too: `kubectl debug` adds a container, and a resize changes the resources.
  const validatesPodUpdates = !isMutation && whole.includes('ephemeralcontainers') && on.includes('UPDATE');
  return {
    ...rest,
    ...(validatesPodUpdates && { subresources: rest.subresources ?? ['ephemeralcontainers', 'resize'] }),
    type,
    kind,
    failurePolicy,
    timeoutSeconds,
    handler: handler as AdmissionRule['handler'],
  };
}

/** Whether a `namespaceSelector` applies to the kind. For a Namespace, it selects the object itself. */
export function hasNamespace({ namespaced, apiVersion, kind }: AnyKind): boolean {
  return namespaced || (apiVersion === 'v1' && kind === 'Namespace');
}

/** @throws RuntimeError `OPTION_INVALID` for a malformed selector. */
function isSelector(selector: unknown): boolean {
  if (typeof selector !== 'string' || selector.trim() === '') return false;
  parseLabelSelector(selector);
  return parseLabelRequirements(selector).every(({ operator }) => operator !== 'Gt' && operator !== 'Lt');
}
