/**
 * The fluent description of one controller. Immutable: each call returns a new operator, and nothing happens before
 * `run()`.
 *
 * The type parameter `M` names the calls that are missing, so `Operator.for(WebApp).run()` does not compile and says
 * that `.reconcile()` is missing. With `.mutate()` or `.validate(kind, …)`, an operator may consist of webhooks alone.
 */

import type { Manifests } from '@k8sop/builders';
import { isObject } from '@k8sop/builders/internal';
import { isDnsLabel, isQualifiedName } from '@k8sop/builders/internal/syntax';
import type { V1LabelSelector } from '@k8sop/builders/k8s/meta/v1';
import { kindOf } from '@k8sop/builders/kinds';
import { interceptedRun } from '@k8sop/builders/internal/run-interception';
import type { Election } from '@k8sop/leader-election';
import {
  type Action,
  type AnyKind,
  type CachedObjects,
  type Change,
  type Duration,
  type EarlierVersions,
  type ExternalSource,
  type Handler,
  type HandlerContext,
  type KindsIn,
  type KubeObject,
  type LeadershipGate,
  type Logger,
  type MappedObject,
  type ObjectOf,
  type PacingOptions,
  type Predicate,
  type ResourceKind,
  RuntimeError,
  type Stored,
} from '@k8sop/runtime';
import {
  type IndexedKind,
  isDefinedKind,
  isKindsIn,
  isSameKind,
  type OwnedKind,
  parseDuration,
  parseLabelSelector,
  selectorText,
  type WatchedKind,
  withSelectorTexts,
} from '@k8sop/runtime/internal';
import {
  admissionRule,
  type AdmissionRule,
  type Defaulter,
  type MutateOptions,
  type Mutator,
  type Operation,
  type RequestValidator,
  type Validator,
  type WebhookOptions,
} from '@k8sop/webhooks';
import { asValidator } from './as-validator.ts';
import { namespaceLimits, type OperatorLimit, scopeLimits, selectorLimits, useLimits } from './operator-limits.ts';
import type { DeployOptions } from './manifests/deploy-options.ts';
import { assertRecentNode } from './node-version.ts';
import {
  requestVerbs,
  completeSpec,
  defaultSettings,
  type Identity,
  keepSettings,
  type PrometheusRegistry,
  type OperatorSettings,
  partsOf,
  type ProbeOptions,
  type ProcessSettings,
  type RunOptions,
  type UsedVerb,
  type UseOptions,
} from './operator-settings.ts';
import { runControllers } from './run-controllers.ts';
import { workloadName } from './workload-name.ts';
import { assertOptions, cacheOptions, ownedOptions, useOptions, watchOptions } from './known-options.ts';

/** A kind of children, with options for its watch. */
export type Owned = OwnedKind;

/** Options of `.caches()` and `.watches()`: which objects of the kind are cached, and how much of each. */
export interface CacheOptions extends Pick<WatchedKind, 'optional' | 'metadataOnly' | 'namespaces'> {
  /** Label selector of the objects to watch, such as `'app=web'` or `{ matchLabels: { app: 'web' } }`. Others are not cached. @default all */
  readonly labels?: string | V1LabelSelector;
}

/** What a source of an operator for `K` can enqueue: an object of that kind, or its key. */
export type SourceTarget<K extends AnyKind> =
  | Pick<ObjectOf<K>, 'apiVersion' | 'kind' | 'metadata'>
  | (K extends { readonly namespaced: true }
      ? { readonly namespace: string; readonly name: string }
      : { readonly namespace?: string; readonly name: string });

/** Options of `.queue()`: how many reconciles start, and when. */
export interface QueueOptions {
  /**
   * Concurrent reconciles, over all objects. Integer ≥ 1.
   * @default 10
   *
   * @example
   * concurrency: 4
   */
  readonly concurrency?: number;
  /**
   * At most `runs` reconciles of one object start within `per`, retries included. That protects a slow external system.
   * @default no limit
   *
   * @example
   * rateLimit: { runs: 2, per: '3s' }
   */
  readonly rateLimit?: {
    /** Integer ≥ 1. */
    readonly runs: number;
    /** The length of the window. */
    readonly per: Duration;
  };
  /**
   * Delays a reconcile until there has been no change for `quiet`, at most for `maxWait`, so that it handles a whole burst of changes.
   * @default changes are reconciled immediately
   *
   * @example
   * debounce: { quiet: '1s', maxWait: '10s' }
   */
  readonly debounce?: {
    /** How long no change must have happened. */
    readonly quiet: Duration;
    /** The longest delay; at least `quiet`. */
    readonly maxWait: Duration;
  };
}

/**
 * One controller: `Operator.for(WebApp).reconcile(fn).owns(Deployment)`. Each call returns a new operator, and nothing happens before
 * `.run()`. RBAC permissions, finalizers and manifests are derived from these calls.
 */
export class Operator<K extends AnyKind, M extends string = '.reconcile()'> {
  /** Type only: the calls still missing. */
  declare readonly '~missing': M;
  /** `k8sop-manifests check` reports the discarded calls of a class with this mark. Never present at run time. */
  declare protected readonly '~immutable': true;
  readonly #settings: OperatorSettings;

  /**
   * Begins an operator of `kind`. It writes only the kinds that it declares, and neither adopts nor deletes the objects of others unless a
   * call asks for that. An ambiguous call is an error that names both ways out.
   *
   * A change of the status alone triggers no reconcile. If you wait for a status that others write, such as a Pod's phase, add
   * `.where(anyChange)`.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).owns(Deployment);
   */
  static for<K extends AnyKind>(kind: K): Operator<K> {
    assertRecentNode();
    return new Operator(defaultSettings(kind));
  }

  private constructor(settings: OperatorSettings) {
    // Node runs TypeScript without checking it, so `private` alone stops nobody.
    if (!isObject(settings.identity))
      throw new RuntimeError('OPTION_INVALID', 'begin an operator with Operator.for(kind)');
    this.#settings = settings;
    keepSettings(this, this.#settings);
  }

  /**
   * Sets the reconcile function, which moves the cluster toward the spec of `ctx.resource`.
   *
   * The function must be idempotent: k8sop may call it at any time, any number of times. If it throws, k8sop retries it with backoff.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(async (ctx) => {
   *   await ctx.apply(new ConfigMap(ctx.name).data('image', ctx.resource.spec.image));
   * });
   *
   * @remarks
   * A second call is an error.
   */
  reconcile(fn: (ctx: HandlerContext<K>) => Promise<Action | void>): Operator<K, Exclude<M, '.reconcile()'>> {
    const changed = this.#withOnce('.reconcile()', { reconcile: fn as Handler<AnyKind> });
    return changed as unknown as Operator<K, Exclude<M, '.reconcile()'>>;
  }

  /**
   * Sets the function that cleans up after a deleted object, before the object is gone. It implies `.withFinalizer()`.
   *
   * The object stays in `Terminating` until the function succeeds, also while the operator is down. If the function throws, k8sop retries it with backoff.
   * If it returns `Action.requeue`, k8sop calls it again after that delay. `Action.awaitChange` is an error. After any
   * other result, k8sop removes the finalizer.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).onDelete(async (ctx) => {
   *   await ctx.event('Removed', `${ctx.name} is gone`);
   * });
   *
   * @remarks
   * The function must tolerate an object that was never reconciled, or only in part, and a second call for the same object.
   *
   * A second `.onDelete()` is an error.
   */
  onDelete(fn: (ctx: HandlerContext<K>) => Promise<Action | void>): this {
    const { finalizer = true } = this.#settings.identity;
    return this.#withOnce('.onDelete()', { onDelete: fn as Handler<AnyKind> }).#withIdentity({ finalizer });
  }

  /**
   * Checks an object of the operator's kind when it is created or its spec changes. `fn` returns field errors, which reject the request, or
   * warnings.
   *
   * The operator serves the check as a validating webhook, so these writes fail while no replica responds. A bare `false` denies the
   * request.
   *
   * @example
   * const operator = Operator.for(WebApp)
   *   .reconcile(reconcile)
   *   .validate(({ object }) => [object.spec.image.endsWith(':latest') && { field: 'spec.image', message: 'needs a fixed tag' }]);
   *
   * @remarks
   * Each call adds a validator. A change through `/scale` is checked too. For a kind without a spec, it checks changes of the top-level
   * fields.
   */
  validate(fn: Validator<K>): this;
  /**
   * Checks the requests for objects of any kind that `options` select. `fn` returns errors, which deny the request, or warnings.
   *
   * By default, the selected requests fail while no replica responds, so select only what you need. A bare `false` denies the request.
   *
   * @example
   * const operator = Operator.for(Service).validate(Service, { on: ['CREATE', 'UPDATE'], labels: 'tier=internal' }, ({ object }) => [
   *   object.spec?.type === 'LoadBalancer' && { field: 'spec.type', message: 'must not be public' },
   * ]);
   *
   * @remarks
   * Each call adds a validating webhook.
   */
  validate<T extends AnyKind, On extends Operation>(
    kind: T,
    options: WebhookOptions<On>,
    fn: RequestValidator<T, On>,
  ): Operator<K, Exclude<M, '.reconcile()'>>;
  validate(first: unknown, options?: WebhookOptions, fn?: unknown): unknown {
    // A builder class is a function, too.
    if (options !== undefined || (first as Partial<AnyKind> | undefined)?.plural !== undefined) {
      return this.#withRule(admissionRule('validate', first as AnyKind, options as WebhookOptions, asValidator(fn)));
    }
    const { validators = [] } = this.#settings.spec;
    const added = asValidator(handlerOf(first, '.validate()')) as Validator<ResourceKind>;
    return this.#with({ validators: [...validators, added] });
  }

  /**
   * Changes the objects of any kind that `options` select, before they are stored. `fn` edits a draft in place, and the API server receives
   * only the changes.
   *
   * `failurePolicy` is required. It says whether the selected requests fail while no replica responds, or are stored unchanged.
   *
   * @example
   * const operator = Operator.for(Service).mutate(Service, { on: ['CREATE'], labels: 'tier=web', failurePolicy: 'Ignore' }, ({ object }) => {
   *   (object.metadata.annotations ??= {})['example.com/scrape'] = 'true';
   * });
   *
   * @remarks
   * Each call adds a mutating webhook. They run in the order of the calls.
   *
   * k8sop skips an added container whose name the pod already has, and an added item that equals another in a built-in or keyed list.
   */
  mutate<T extends AnyKind, On extends 'CREATE' | 'UPDATE'>(
    kind: T,
    options: MutateOptions<On>,
    fn: Mutator<T, On>,
  ): Operator<K, Exclude<M, '.reconcile()'>> {
    return this.#withRule(admissionRule('mutate', kind, options, fn));
  }

  /**
   * Supplies defaults that a schema cannot express. `fn` returns values, and k8sop sets those that the object lacks when it is created or
   * its spec changes.
   *
   * The operator serves the function as a mutating webhook. k8sop merges a returned list into the user's list by index, which can add
   * fields to the user's items. To set a list only if it is missing, return `users: object.spec?.users ?? [admin]`.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).defaults(() => ({ spec: { replicas: 2 } }));
   *
   * @remarks
   * Each call adds a function. They run in the order of the calls. To fill in list items, repeat them: `ports.map((port) => ({ protocol:
   * 'TCP', ...port }))`.
   *
   * A validator's `previous` gets the defaults too, so an older object passes a check that a field has not changed. Such a check also passes for a random
   * default, but fails for a default that depends on the time. To compute these defaults, k8sop calls `fn` with the stored object and no
   * `previous`. A missing `previous` therefore does not prove that the object is new.
   */
  defaults(fn: Defaulter<K>): this {
    const { kind, defaulters = [] } = this.#settings.spec;
    if (!isDefinedKind(kind)) {
      const remedy = `use .mutate(${kind.kind}, { on: ['CREATE', 'UPDATE'], failurePolicy }, fn)`;
      throw new RuntimeError('OPTION_INVALID', `.defaults() is for a kind whose CRD the operator installs; ${remedy}`);
    }
    const added = handlerOf(fn, '.defaults()') as Defaulter<ResourceKind>;
    return this.#with({ defaulters: [...defaulters, added] });
  }

  /**
   * Names this controller, so that several controllers can reconcile one kind, in this process or elsewhere. The name appears in logs,
   * metrics and events.
   *
   * The name also changes the finalizer and the field manager: `dns` gives `webapp.example.com/dns` and `dns.webapps.example.com`. If the
   * operator was deployed without a name, list its old finalizer and field manager in `.adoptFrom()`.
   * @default none: one controller reconciles each object
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).named('dns');
   */
  named(name: string): this {
    if (name.length > 32 || !isDnsLabel(name)) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `.named(): ${JSON.stringify(name)} must have 1 to 32 lower-case letters, digits and inner hyphens, as in 'dns'`,
      );
    }
    return this.#withIdentity({ name });
  }

  /**
   * Takes over what earlier versions of this operator left: finalizers, field managers, conditions, selectors or namespaces that it no
   * longer uses.
   *
   * Name only your own. k8sop removes a listed finalizer, so the cleanup of another controller would not run.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).adoptFrom({ finalizers: ['example.com/cleanup'] });
   *
   * @remarks
   * A second call is an error. Remove the call once every object has been reconciled.
   */
  adoptFrom(earlier: EarlierVersions): this {
    const place = { call: '.adoptFrom()', kind: this.#settings.spec.kind.kind };
    const { selectors = [] } = earlier;
    // The same argument may be passed again, so it is copied only if it must change.
    const inQueryForm = [...selectors].some(isObject)
      ? { ...earlier, selectors: selectors.map((selector) => selectorText(selector, 'selectors', place)) }
      : earlier;
    return this.#withOnce(place.call, { earlier: inQueryForm as NonNullable<OperatorSettings['spec']['earlier']> });
  }

  /**
   * Decides whether `ctx.apply` adopts an existing object that has no owner. Otherwise the apply throws `ADOPTION_REJECTED`.
   *
   * An adopted object is deleted with its owner, and a Namespace with all its contents.
   * @default false
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).owns(ConfigMap).adoptExisting(true);
   *
   * @remarks
   * An object that this controller has created is reclaimed even without adoption.
   */
  adoptExisting(allowed: boolean): this {
    if (typeof allowed === 'boolean') return this.#with({ adoptExisting: allowed });
    throw new RuntimeError('OPTION_INVALID', `.adoptExisting(): ${JSON.stringify(allowed)} must be true or false`);
  }

  /**
   * Adds a finalizer to every object, so that `.onDelete()` runs, and children in other namespaces are deleted, before the object is gone.
   * `.reconcile()` never gets a deleted object.
   *
   * While the operator is down or uninstalled, a deleted object stays in `Terminating`.
   * @param name domain and path; by default, for example, `webapp.example.com/finalizer`, or one that ends in the name given to `.named()`
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).withFinalizer();
   */
  withFinalizer(name?: string): this {
    if (name === undefined) return this.#withIdentity({ finalizer: true });
    // Custom resources also accept a name without a slash, which many Go operators use.
    const { apiVersion, kind } = this.#settings.spec.kind;
    if ((kindOf(apiVersion, kind) !== undefined && !name.includes('/')) || !isQualifiedName(name)) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `.withFinalizer(): ${JSON.stringify(name)} must be a domain and a name, as in 'example.com/finalizer'`,
      );
    }
    return this.#withIdentity({ finalizer: name });
  }

  /**
   * Sets the delay until the next reconcile of an object, after a handler that returned nothing. A change of the object or of a child
   * triggers a reconcile sooner.
   * @default '5m'
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).requeueAfter('1m');
   */
  requeueAfter(every: Duration): this {
    return this.#with({ requeueAfterMs: positive(every, '.requeueAfter()') });
  }

  /**
   * Sets the maximum backoff after failures. The backoff starts at 200 ms and doubles. An invalid manifest has no backoff: it is retried on
   * the next change or after 5 minutes. To retry it sooner, catch the error and throw a `RequeueError`.
   * @default '1m'
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).errorRequeue('10m');
   */
  errorRequeue(max: Duration): this {
    return this.#with({ errorRequeueMs: positive(max, '.errorRequeue()') });
  }

  /**
   * Shows a failing reconcile on its object: the condition `Degraded` becomes `True` with the error as its message, and `False` after the
   * next success. The status schema needs `conditions`.
   *
   * Everyone who may read the object can then read the error.
   * @default off
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).degradedCondition();
   *
   * @remarks
   * The condition becomes `True` at the second failure in a row, or immediately after a `TerminalError`, an invalid manifest or a timeout.
   * Each named controller has its own line in the message. A `Degraded` that your handler set to `True` is left alone.
   */
  degradedCondition(enabled = true): this {
    return this.#with({ degradedCondition: enabled });
  }

  /**
   * Lets the annotation `k8sop.dev/paused` stop the reconciles of an object, so that people can repair its children by hand. Without this
   * call, the object is reconciled, and gets the Warning event `PauseIgnored`.
   *
   * Whoever may edit an object can then also stop an expiry or a revocation.
   * @default off
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).pausable();
   *
   * @remarks
   * Without this call, a pause that this controller has already shown in the condition `Paused` lasts until the annotation is removed.
   * `false` ends such a pause too.
   */
  pausable(enabled = true): this {
    return this.#with({ pausable: enabled });
  }

  /**
   * Declares the kinds of the children that this controller applies. k8sop watches and caches them, and grants the RBAC permissions to read
   * and write them. A change of a child reconciles its owner, which repairs drift. If a controller declares any write, an apply of an
   * undeclared kind throws.
   *
   * Deleting a child with `ctx.prune`, `ctx.delete` or `onImmutable` also needs `{ kind, deletable: true }`.
   *
   * @example
   * const operator = Operator.for(WebApp)
   *   .reconcile(reconcile)
   *   .owns(Deployment, { kind: ConfigMap, deletable: true });
   *
   * @remarks
   * `{ kind, where }` narrows which changes trigger a reconcile. `{ kind: Secret, metadataOnly: false }` also caches the `data` of Secrets
   * and ConfigMaps. `kindsIn(…)` stands for all kinds of some API groups.
   */
  owns(
    ...kinds: readonly (AnyKind | Owned | KindsIn | { readonly kind: KindsIn; readonly deletable?: boolean })[]
  ): this {
    for (const kind of kinds) assertOwnable(kind);
    const { owns, ownedGroups = [] } = this.#settings.spec;
    const declared = kinds.map((kind) => ('plural' in kind || isKindsIn(kind) ? { kind } : kind));
    const named = declared
      .filter((owned): owned is Owned => !isKindsIn(owned.kind))
      .map((owned) => withSelectorTexts(owned, ['labels'], { call: '.owns()', kind: owned.kind.kind }));
    const groups = declared.flatMap(({ kind, ...options }) => (isKindsIn(kind) ? [ownedGroupsOf(kind, options)] : []));
    return this.#with({
      owns: [...owns, ...named],
      ...(groups.length === 0 ? {} : { ownedGroups: [...ownedGroups, ...groups] }),
    });
  }

  /**
   * Watches a kind that this controller does not own. For each change of such an object, `map` returns the objects to reconcile. It gets
   * the change, and the cache of this operator's kinds and indexes.
   *
   * The cache holds every watched object, so narrow a large kind with the options `namespaces` and `labels`. Secrets and ConfigMaps are
   * cached without their `data`, unless you pass `metadataOnly: false`.
   *
   * @example
   * const operator = Operator.for(WebApp)
   *   .reconcile(reconcile)
   *   .watches(Secret, ({ object }, cache) => cache.list(WebApp, { namespace: object.metadata.namespace! }));
   *
   * @remarks
   * For an update, `map` is called twice: with the new object, and with the old one as a change of the type `deleted`. The option `where`
   * narrows which changes count. `namespaces` replaces the operator's namespaces for this watch. With `optional`, the operator also works
   * without the kind, and begins to watch it when it appears.
   */
  watches<T extends KubeObject>(
    kind: ResourceKind<T>,
    map: (change: Change<Stored<T>>, cache: CachedObjects) => Iterable<MappedObject>,
    options?: CacheOptions & {
      // TypeScript infers `T` through `NonNullable` only as a last resort, so a built-in predicate cannot widen a typed kind.
      /** Which changes reach `map`. @default all */
      readonly where?: Predicate<NonNullable<T>>;
    },
  ): this;
  // For one of several kinds, as in a loop: `map` then gets the type of the predicate.
  watches<T extends KubeObject>(
    kind: ResourceKind<T>,
    map: (change: Change<Stored<T>>, cache: CachedObjects) => Iterable<MappedObject>,
    options?: CacheOptions & {
      readonly where?: Predicate<T>;
    },
  ): this;
  watches(kind: AnyKind, map: unknown, options: CacheOptions = {}): this {
    assertOptions('.watches()', options, watchOptions);
    if (typeof map !== 'function') {
      const fix = `pass a function that returns the objects to reconcile, or use .caches(${kind.kind})`;
      throw new RuntimeError('OPTION_INVALID', `.watches(${kind.kind}): map is ${JSON.stringify(map)}; ${fix}`);
    }
    return this.#withWatch('watches', { ...options, kind, map: map as NonNullable<WatchedKind['map']> });
  }

  /**
   * Caches a kind that this controller does not own, so that `ctx.get`, `ctx.list` and the `cache` of a map function or a webhook read it
   * without a request. A change triggers no reconcile, unless a reconcile has read the object with `{ watch: true }`.
   *
   * The cache holds every object of the kind, so narrow a large kind with the options `namespaces` and `labels`. Secrets and ConfigMaps are
   * cached without their `data`, unless you pass `metadataOnly: false`.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).caches(Service, { labels: 'tier=web' });
   *
   * @remarks
   * It is `.watches()` with a map function that returns nothing. It grants `list` and `watch`, and the manifests include the CRD of a kind
   * of your own.
   */
  caches(kind: AnyKind, options: CacheOptions = {}): this {
    assertOptions('.caches()', options, cacheOptions);
    return this.#withWatch('caches', { ...options, kind });
  }

  /**
   * Grants the RBAC permissions for requests that handlers make beyond `.owns()`, `.watches()` and `.caches()`. It starts no watch.
   *
   * By default, the permissions hold for every object of the kind in the operator's namespaces. They take effect only when you deploy the
   * manifests again.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).uses(Secret, ['get']);
   *
   * @remarks
   * Children are read, created and changed without this call, and deleting one needs `deletable: true` in `.owns()`. `kindsIn(…)` stands
   * for all kinds of some API groups.
   */
  uses(kind: AnyKind | KindsIn, verbs: readonly UsedVerb[], options: UseOptions = {}): this {
    assertOneKind(kind);
    assertOptions('.uses()', options, useOptions);
    if (isKindsIn(kind)) {
      assertGroupVerbs(verbs);
      const usedGroups = [...(this.#settings.spec.usedGroups ?? []), { ...options, ...kind, verbs }];
      return this.#with({ usedGroups }, useLimits('kindsIn(…)', options));
    }
    const uses = [...(this.#settings.spec.uses ?? []), { ...options, kind, verbs }];
    return this.#with({ uses }, useLimits(kind.kind, options));
  }

  /**
   * Filters the changes that trigger a reconcile. It replaces the default, `desiredStateChanged`.
   *
   * It does not divide objects between installations, because deletions and changes of children bypass it. Use `.selector()` for that.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).where(anyChange);
   *
   * @remarks
   * The last call wins. The operator logs one warning if another writer adds its finalizer to an object that `.where()` has always
   * rejected. It cannot detect an object that had the finalizer at its creation or at the operator's start.
   */
  where(predicate: Predicate<ObjectOf<K>>): this {
    return this.#with({ predicate: predicate as unknown as Predicate });
  }

  /**
   * Limits the operator to these namespaces, also for the kinds that it owns and watches, so its manifests grant a Role in each instead of a
   * ClusterRole. A `.watches()` or `.caches()` with its own `namespaces` uses those.
   *
   * If a release drops a namespace, the objects there keep their finalizer, and nothing removes it. List that namespace in `.adoptFrom()`.
   * @default all
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).namespaces('shop', 'blog');
   */
  namespaces(...names: readonly string[]): this {
    const namespaces = [...new Set([...this.#settings.spec.namespaces, ...names])];
    return this.#with({ namespaces }, namespaceLimits(names));
  }

  /**
   * Limits the operator to the namespaces whose labels match, such as `'shard=a'` or `{ matchLabels: { shard: 'a' } }`. Watches start and
   * stop as namespaces gain and lose these labels.
   *
   * Objects in a namespace that stops matching keep their finalizer and children.
   * @default all namespaces
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).namespaceSelector('shard=a');
   *
   * @remarks
   * It cannot be combined with `.namespaces()`. A second call is an error.
   */
  namespaceSelector(labels: string | V1LabelSelector): this {
    const text = selectorText(labels ?? '', 'labels', { call: '.namespaceSelector()', kind: 'Namespace' });
    if (text.trim() === '') {
      throw new RuntimeError(
        'OPTION_INVALID',
        ".namespaceSelector(): the selector is empty; write it as in 'shard=a', or omit the call",
      );
    }
    parseLabelSelector(text);
    return this.#withOnce('.namespaceSelector()', { namespaceSelector: text });
  }

  /**
   * Triggers reconciles from outside the cluster, such as from a timer, a queue or an HTTP hook.
   *
   * `source` starts when this replica becomes the leader. It must stop when its signal aborts, because leadership has ended.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).source((enqueue, signal, cache) => {
   *   const timer = setInterval(() => cache.list(WebApp).forEach(enqueue), 60_000);
   *   signal.addEventListener('abort', () => clearInterval(timer));
   * });
   *
   * @remarks
   * If `source` throws, k8sop restarts it with backoff.
   */
  source(source: ExternalSource<SourceTarget<K>>): this {
    return this.#with({ sources: [...(this.#settings.spec.sources ?? []), source as ExternalSource] });
  }

  /**
   * Limits the operator to the objects that match these label and field selectors. The API server does the filtering. `labels` is a string,
   * or an object with `matchLabels` and `matchExpressions`.
   *
   * An object that stops matching loses the finalizer and keeps its children, and `.onDelete()` is not called for it.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).selector('tier=web,shard=a');
   *
   * @remarks
   * A second selector of labels, or of fields, is an error. A running reconcile is aborted when its object leaves the selector, also through
   * that reconcile's own write.
   *
   * Webhooks still get the requests for objects that do not match. To limit a rule, use its option `labels`.
   */
  selector(labels: string | V1LabelSelector, fields?: string): this {
    const text = labels && selectorText(labels, 'labels', { call: '.selector()', kind: this.#settings.spec.kind.kind });
    const selection = {
      ...(text === '' ? {} : { labelSelector: text }),
      ...(fields === undefined ? {} : { fieldSelector: fields }),
    };
    return this.#withOnce('.selector()', selection, selectorLimits(text));
  }

  /**
   * Declares an index over the cached objects of the operator's kind. `values` returns the object's values in the index, as a list or one
   * string.
   *
   * `ctx.list(kind, { index: { name, value } })` reads the index, and so does `cache.list` in a map function of `.watches()`.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).index('image', (app) => [app.spec.image]);
   */
  index(name: string, values: (object: Stored<ObjectOf<K>>) => Iterable<string>): this;
  /**
   * Declares an index over the cached objects of a kind that the operator owns, watches or caches. `values` returns the object's values in the
   * index, as a list or one string.
   *
   * If the kind is declared only with `labels`, the index covers only the matching objects.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).owns(Service).index(Service, 'type', ({ spec }) => spec?.type ?? '');
   */
  index<T extends KubeObject>(
    kind: ResourceKind<T>,
    name: string,
    values: (object: Stored<T>) => Iterable<string>,
  ): this;
  index(...index: readonly [...([AnyKind] | []), string, (object: never) => Iterable<string>]): this {
    const [name, values, kind] = index.length === 3 ? [index[1], index[2], index[0]] : index;
    const added = { name, values: values as IndexedKind['values'], ...(kind === undefined ? {} : { kind }) };
    const { kind: own, indexes } = this.#settings.spec;
    if (indexes.some((one) => one.name === name && one.values !== values && isSameKind(one.kind ?? own, kind ?? own))) {
      const remedy = 'return all values from one function, or use two names';
      throw new RuntimeError(
        'OPTION_INVALID',
        `.index(): ${(kind ?? own).kind} already has an index "${name}"; ${remedy}`,
      );
    }
    return this.#with({ indexes: [...this.#settings.spec.indexes, added] });
  }

  /**
   * Sets the concurrency, the rate limit and the debounce of reconciles. One object is never reconciled twice concurrently.
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).queue({ concurrency: 4, rateLimit: { runs: 2, per: '10s' } });
   *
   * @remarks
   * Options that a call omits keep their value.
   */
  queue({ concurrency = this.#settings.spec.concurrency, rateLimit, debounce }: QueueOptions): this {
    const { pacing } = this.#settings.spec;
    return this.#with({
      concurrency: countOf(concurrency, '.queue({ concurrency })'),
      pacing: {
        ...pacing,
        ...(rateLimit === undefined ? {} : { rateLimit: parseRateLimit(rateLimit) }),
        ...(debounce === undefined ? {} : { debounce: parseDebounce(debounce) }),
      },
    });
  }

  /**
   * Aborts a reconcile through `ctx.signal` after this long.
   *
   * A handler that ignores the signal continues, and its object is not reconciled again until it has returned.
   * @default '5m'
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).timeout('30s');
   */
  timeout(limit: Duration): this {
    return this.#with({ timeoutMs: positive(limit, '.timeout()') });
  }

  /**
   * Sets the name under which `managedFields` records what this controller writes. It changes no other name.
   *
   * If you change it for a deployed operator, list the old name in `.adoptFrom()`. Otherwise the old manager keeps its fields.
   * @default such as 'webapps.example.com', with the name given to `.named()` before it
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).fieldManager('webapp-controller');
   */
  fieldManager(name: string): this {
    if (name === '' || name.length > 128) {
      throw new RuntimeError(
        'OPTION_INVALID',
        `.fieldManager(): ${JSON.stringify(name)} must have 1 to 128 characters`,
      );
    }
    return this.#withIdentity({ fieldManager: name });
  }

  /**
   * Names the workload, its namespace, its service account and its roles in `manifests()`.
   *
   * A deployed operator that gets a new name is deployed a second time, beside the first.
   * @default the election's name, else such as 'webapp-operator'
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).deployAs('webapps');
   *
   * @remarks
   * The option `name` of `manifests()` takes precedence. A `Manager` uses its own name.
   */
  deployAs(name: string): this {
    return this.#withIdentity({ deployAs: name });
  }

  /**
   * Configures the server for the probes and `/metrics`, or turns it off with `false`. `K8SOP_PROBE_PORT` takes precedence over `port`.
   * @default port 8081
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).probes({ port: 9090 });
   */
  probes(options: ProbeOptions | false): this {
    return this.#withProcess({ probes: options });
  }

  /**
   * Lets several replicas elect a leader, through a `LeaseElection` or a `RaftConfig`. Only the leader reconciles.
   *
   * The manifests then have standbys, and a release replaces the pods without a pause.
   * @default a Lease in the generated manifests, which then have one replica; elsewhere none, so each process reconciles
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).withLeaderElection(new LeaseElection('webapp'));
   */
  withLeaderElection(by: Election | LeadershipGate): this {
    return this.#withProcess({ election: by });
  }

  /**
   * Sends the operator's log lines to your own `Logger`. Wrap a pino logger in `pinoLogger()`: pino expects the fields before the message, and would otherwise drop them.
   *
   * The logger gets each error in the field `err`, after `redactError`.
   * @default JSON lines on stdout
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).logger(logger);
   */
  logger(logger: Logger): this {
    return this.#withProcess({ logger });
  }

  /**
   * Sets the registry that `/metrics` serves, of `@prometheus-io/client` or of prom-client. It may hold series of your own.
   * @default a new one for each `run()`
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).metrics(registry);
   */
  metrics(registry: PrometheusRegistry): this {
    return this.#withProcess({ metrics: registry });
  }

  /**
   * Sets how long reconciles in progress may continue after SIGTERM before `ctx.signal` aborts them. The process exits at most 20 s after
   * that, and `manifests()` sets the pod's termination grace period to match.
   * @default '5s'
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).drainTimeout('20s');
   */
  drainTimeout(limit: Duration): this {
    return this.#withProcess({ drainTimeoutMs: parseDuration(limit, '.drainTimeout()') });
  }

  /**
   * Sets how long one attempt of a write may take before its outcome counts as unknown.
   *
   * Slow admission webhooks need time, and a write that has timed out may still be carried out.
   * @default '34s', after which the API server itself gives up
   *
   * @example
   * const operator = Operator.for(WebApp).reconcile(reconcile).writeTimeout('1m');
   */
  writeTimeout(limit: Duration): this {
    return this.#withProcess({ writeTimeoutMs: parseDuration(limit, '.writeTimeout()') });
  }

  /**
   * Returns everything that deploys this operator: CRDs, least-privilege RBAC, its service account and its pods. It sends no request. The
   * command `k8sop manifests` prints the result.
   * @throws RuntimeError `OPTION_INVALID`, BuilderError
   */
  async manifests(this: Operator<K, never>, options: DeployOptions = {}): Promise<Manifests> {
    const { operatorManifests } = await import('./manifests/operator-manifests.ts');
    const { deployAs } = this.#settings.identity;
    const named = deployAs === undefined ? options : { ...options, name: options.name ?? deployAs };
    return operatorManifests([completeSpec(this.#settings)], this.#settings.process, named);
  }

  /**
   * Runs the operator until SIGTERM, SIGINT or `signal`, then drains and resolves. A failing reconcile never stops the operator.
   *
   * Outside a pod, it changes the cluster of your current kubeconfig. If the operator is also deployed there, and both would reconcile
   * all objects, it throws. If the deployed pods hold the Lease that this process uses, it waits as a standby instead.
   * @throws RuntimeError `KUBECONFIG_INVALID`, `OPTION_INVALID`, `STATE_CONFLICT`
   *
   * @example
   * await Operator.for(WebApp).reconcile(reconcile).run();
   */
  run(this: Operator<K, never>, options: RunOptions = {}): Promise<void> {
    const { controllers, settings } = partsOf(this);
    const deployedAs = workloadName(this.#settings);
    return interceptedRun(this) ?? runControllers(controllers, { ...settings, deployedAs }, options);
  }

  #with(change: Partial<OperatorSettings['spec']>, limits: readonly OperatorLimit[] = []): this {
    const { spec } = this.#settings;
    return this.#changed({ spec: { ...spec, ...change, limits: [...(spec.limits ?? []), ...limits] } });
  }

  // A second call could mean "both" or "instead".
  #withOnce(call: string, change: Partial<OperatorSettings['spec']>, limits?: readonly OperatorLimit[]): this {
    const spec: Readonly<Record<string, unknown>> = this.#settings.spec;
    if (Object.entries(change).every(([name, value]) => (spec[name] ?? value) === value))
      return this.#with(change, limits);
    const remedy = 'Call it once with all that should apply; for a variant, begin with an operator that lacks the call';
    throw new RuntimeError('OPTION_INVALID', `a second ${call} would replace the first. ${remedy}`);
  }

  #withWatch(method: 'watches' | 'caches', given: CacheOptions & Omit<WatchedKind, 'labels'>): this {
    const { kind } = given.kind;
    const call = `.${method}(${kind})`;
    const watched = withSelectorTexts(given, ['labels'], { call, kind });
    assertWatchScope(call, watched);
    const limits = scopeLimits(`.${method}()`, kind, watched);
    return this.#with({ watches: [...this.#settings.spec.watches, watched] }, limits);
  }

  #withRule(rule: AdmissionRule): Operator<K, Exclude<M, '.reconcile()'>> {
    const { rules = [] } = this.#settings.spec;
    const limits = scopeLimits(`.${rule.type}()`, rule.kind.kind, rule);
    return this.#with({ rules: [...rules, rule] }, limits) as unknown as Operator<K, Exclude<M, '.reconcile()'>>;
  }

  #withIdentity(change: Identity): this {
    return this.#changed({ identity: { ...this.#settings.identity, ...change } });
  }

  #withProcess(change: ProcessSettings): this {
    return this.#changed({ process: { ...this.#settings.process, ...change } });
  }

  #changed(change: Partial<OperatorSettings>): this {
    return new Operator<K, M>({ ...this.#settings, ...change }) as this;
  }
}

function handlerOf(fn: unknown, call: string): unknown {
  if (typeof fn === 'function') return fn;
  throw new RuntimeError('OPTION_INVALID', `${call}: pass a function`);
}

function assertOwnable(kind: unknown): void {
  if (typeof kind === 'function' || (isObject(kind) && ('plural' in kind || isKindsIn(kind as never)))) return;
  if (isObject(kind) && 'kind' in kind) {
    assertOwnable(kind['kind']);
    return assertOptions('.owns()', kind, ownedOptions);
  }
  const given = Array.isArray(kind) ? 'a list' : JSON.stringify(kind);
  throw new RuntimeError(
    'OPTION_INVALID',
    `.owns(): ${given} is not a kind; pass one kind per argument, as in .owns(ConfigMap, Secret) or .owns(...kinds), and options as in .owns({ kind: Secret, deletable: true })`,
  );
}

function assertOneKind(kind: unknown): void {
  if (!Array.isArray(kind)) return;
  const message = ".uses(): a list is not a kind; call it once for each kind, as in .uses(Secret, ['get'])";
  throw new RuntimeError('OPTION_INVALID', message);
}

function ownedGroupsOf({ groups }: KindsIn, options: Omit<Owned, 'kind'>): KindsIn & Pick<Owned, 'deletable'> {
  const other = Object.keys(options).find((option) => option !== 'deletable');
  if (other === undefined) return { groups, ...options };
  throw new RuntimeError(
    'OPTION_INVALID',
    `.owns(kindsIn(…)) has no option ${other}; omit it, or declare the kind by name`,
  );
}

function assertGroupVerbs(verbs: readonly UsedVerb[]): void {
  const verb = verbs.find((one) => !requestVerbs.includes(one));
  if (verb === undefined) return;
  throw new RuntimeError(
    'OPTION_INVALID',
    `.uses(kindsIn(…)) never grants '${verb}'; declare the kind by name, as in .uses(ClusterRole, ['${verb}'])`,
  );
}

function assertWatchScope(call: string, { kind, namespaces, labels }: WatchedKind): void {
  const reject = (field: string, value: unknown, fix: string): never => {
    throw new RuntimeError('OPTION_INVALID', `${call}: ${field} is ${JSON.stringify(value)}; ${fix}`);
  };
  if (labels !== undefined && typeof labels !== 'string')
    reject('labels', labels, "write a selector such as 'app=web'");
  parseLabelSelector(labels ?? '');
  if (namespaces === undefined) return;
  if (!kind.namespaced) reject('namespaces', namespaces, 'omit it, because the kind is cluster-scoped');
  if (!Array.isArray(namespaces) || namespaces.length === 0 || !namespaces.every(isDnsLabel))
    reject('namespaces', namespaces, "list at least one namespace, such as ['shared'], or omit it");
}

function countOf(count: number, field: string): number {
  if (Number.isInteger(count) && count >= 1) return count;
  throw new RuntimeError('OPTION_INVALID', `${field}: ${count} must be an integer of at least 1`);
}

function parseRateLimit({
  runs,
  per,
}: NonNullable<QueueOptions['rateLimit']>): NonNullable<PacingOptions['rateLimit']> {
  const field = '.queue({ rateLimit })';
  return { runs: countOf(runs, `${field}: runs`), perMs: positive(per, `${field}: per`) };
}

function parseDebounce({
  quiet,
  maxWait,
}: NonNullable<QueueOptions['debounce']>): NonNullable<PacingOptions['debounce']> {
  const field = '.queue({ debounce })';
  const quietMs = positive(quiet, `${field}: quiet`);
  const maxWaitMs = positive(maxWait, `${field}: maxWait`);
  if (maxWaitMs >= quietMs) return { quietMs, maxWaitMs };
  throw new RuntimeError(
    'OPTION_INVALID',
    `${field}: maxWait ${JSON.stringify(maxWait)} must be at least quiet, ${JSON.stringify(quiet)}`,
  );
}

function positive(duration: Duration, field: string): number {
  const ms = parseDuration(duration, field);
  if (ms > 0) return ms;
  throw new RuntimeError('OPTION_INVALID', `${field}: ${JSON.stringify(duration)} must be longer than 0`);
}
