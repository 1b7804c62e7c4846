/**
 * A fluent builder of one custom resource, typed by its schemas: `.spec()` is required, metadata and escape hatches are those
 * of every builder. Made by the resource's token: `WebApp.builder('shop').spec({ … })`.
 */
import type { Report } from '../builder-error.ts';
import type { MergeNode } from '../edit/merge-node.ts';
import { type GuardedCalls } from '../guard-calls.ts';
import type { Kind, KubeObject } from '../kinds/kind.ts';
import { NamespacedManifest, type SpecOf } from '../manifest.ts';
import { plainCopy } from '../plain-copy.ts';
import type { StructuralSchema } from './schema/structural-schema.ts';
import { schemaMergeNode } from './schema-merge-node.ts';

/** Builds one custom resource, typed by its schemas. The kind's token makes it, as in `WebApp.builder('shop')`. */
export abstract class CustomResourceBuilder<T extends KubeObject, M extends string = never> extends NamespacedManifest<
  T,
  M
> {
  protected static override readonly guardedCalls: GuardedCalls = {};

  /** Sets the whole spec. Replaces the earlier value, also an edit's. */
  spec(spec: SpecOf<T>): CustomResourceBuilder<T, Exclude<M, '.spec()'>> {
    const fields = { spec: plainCopy(spec) } as unknown as Partial<T>;
    return this.with(fields) as unknown as CustomResourceBuilder<T, Exclude<M, '.spec()'>>;
  }

  protected override check(object: T, report: Report): void {
    super.check(object, report);
    if ((object as { spec?: unknown }).spec === undefined) report('MISSING_CALL', 'spec', 'call .spec()');
    const { namespaced, kind } = this.constructor as unknown as Kind<T>;
    if (!namespaced && object.metadata.namespace !== undefined) {
      report('NAME', 'metadata.namespace', `${kind} is cluster-scoped: leave out .namespace()`);
    }
  }
}

/** A builder of `token`'s kind. */
export function customResourceBuilder<T extends KubeObject>(
  token: Kind<T>,
  name: string,
  schema: StructuralSchema | undefined,
): CustomResourceBuilder<T, '.spec()'> {
  const { apiVersion, kind, plural, namespaced } = token;
  const OfKind = class extends CustomResourceBuilder<T, '.spec()'> {
    static readonly apiVersion = apiVersion;
    static readonly kind = kind;
    static readonly plural = plural;
    static readonly namespaced = namespaced;
    constructor() {
      super(name);
    }
    protected override get mergeRoot(): MergeNode {
      return schemaMergeNode(schema, super.mergeRoot);
    }
  };
  return new OfKind();
}
